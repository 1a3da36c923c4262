package import RoostCore
package import RoostModel

/// Returns who has reacted to a message, and with which emoji.
package struct ReactionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var user: UserID
    package var rights: OpenGroupRights = .membership
    package init(to seq: UInt64, in conversation: ConversationID, for user: UserID) {
        self.conversation = conversation
        self.seq = seq
        self.user = user
    }

    static var tag: UInt8 { 32 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.user) }) { Self(to: $1, in: $0, for: $2) }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserReactions]> {
        if let refusal = replica.refusal(ofResponsesTo: seq, in: conversation, for: user, with: rights) {
            return .refuse(refusal)
        }
        return .lookUp(for: user, .messages(in: [conversation])) { [partition = replica.partition] in
            try $0.reactions(partition: partition, conversation: conversation, target: seq)
        }
    }
}
