package import RoostCore
internal import RoostModel

/// Returns the users in `among` who share one of the viewer's current conversations in a partition. Former members
/// count too, if they were members during the part of the history that the viewer can read.
package struct FellowMembersRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var viewer: UserID
    package var among: [UserID]

    package init(of viewer: UserID, among: [UserID]) {
        self.viewer = viewer
        self.among = among
    }

    static var tag: UInt8 { 62 }
    var needs: StateNeeds { .lists([viewer]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.viewer, $0.among) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserID]> {
        var ids: [ConversationID] = []
        replica.state.forEachConversation(of: viewer) { if $0.members.isCurrent(viewer) { ids.append($0.id) } }
        return .load(.conversations(ids, for: viewer)) { [ids] replica in
            var strangers = Set(among)
            for id in ids {
                guard let shared = replica.state.position(of: id).map({ replica.state.conversations[$0] }) else {
                    continue
                }
                let start = shared.historyStart(for: viewer)
                strangers.subtract(replica.state.hooks(of: id).map(\.user))
                strangers = strangers.filter { !shared.wasMember($0, after: start) }
            }
            return .answer(among.filter { !strangers.contains($0) })
        }
    }
}

extension ConversationState {
    /// Returns the seq at or below which the user can read nothing.
    func historyStart(for user: UserID) -> UInt64 { history(for: user, after: 0).first?.after ?? lastSeq }

    /// Whether the user is a member, or was one at some time after the seq.
    func wasMember(_ user: UserID, after seq: UInt64) -> Bool {
        members.ranges(of: user).contains { $0.through ?? .max > seq }
    }
}
