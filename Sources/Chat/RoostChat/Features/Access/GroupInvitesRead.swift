package import RoostCore
package import RoostModel

package protocol InviteStore {
    /// Returns the groups and channels that have invites, valid or not, sorted by id.
    func groupsWithInvites(partition: PartitionID, after: ConversationID?, limit: Int) throws(StoreError)
        -> [ConversationID]
}

/// Returns to an operator a page of a partition's groups and channels that have invites, each with its valid ones. A
/// page with fewer than `ReadLimits.conversations` groups is the last.
package struct GroupInvitesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Group: Sendable, Equatable, WireRecord {
        package var listing: Listing
        package var invites: [Invite]

        package static var fields: some WireFields<Self> { FieldList({ ($0.listing, $0.invites) }, Self.init) }
    }

    package var after: ConversationID?

    package init(after: ConversationID?) { self.after = after }

    static var tag: UInt8 { 223 }
    static var since: UInt16 { PeerFrameCodec.roost2 }
    package static var fields: some WireFields<Self> { FieldList({ $0.after }, Self.init(after:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Group]> {
        .lookUp(for: nil, .everything) { [partition = replica.partition] in
            try $0.groupsWithInvites(partition: partition, after: after, limit: ReadLimits.conversations)
        } then: { ids, _ in
            .load(.conversations(ids, for: nil)) { replica in
                .answer(ids.compactMap { Self.group($0, in: replica) })
            }
        }
    }

    private static func group(_ id: ConversationID, in replica: ReplicaView) -> Group? {
        let state = replica.state
        guard let conversation = state.position(of: id).map({ state.conversations[$0] }) else { return nil }
        let valid = state.invites(to: id).filter { conversation.canBeJoined && $0.admits(nil, at: replica.time) }
        return Group(listing: Listing(conversation), invites: valid)
    }
}
