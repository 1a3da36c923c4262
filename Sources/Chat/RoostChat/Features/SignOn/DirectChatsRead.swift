package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Finds the user's direct conversations in a partition that are closed on the user's side or, if `areClosed` is false,
/// those that are open. A side is closed when its account is deleted or replaced by another.
package struct DirectChatsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var areClosed: Bool

    package init(of user: UserID, closed: Bool) {
        self.user = user
        areClosed = closed
    }

    /// The most conversations in one result. If a result has this many, there may be more.
    package static let limit: Int = 128
    static var tag: UInt8 { 251 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.areClosed) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationID]> {
        var found: [ConversationID] = []
        replica.state.forEachConversation(of: user) { conversation in
            guard conversation.isDirect, conversation.members.settings(of: user).isGone == areClosed else { return }
            if found.count < Self.limit { found.append(conversation.id) }
        }
        return .answer(found)
    }
}
