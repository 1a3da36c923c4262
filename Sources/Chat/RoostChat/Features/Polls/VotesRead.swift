package import RoostCore
package import RoostModel

/// Returns a page of who has voted in a poll and for which options, sorted by user.
package struct VotesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package static let pageSize: Int = 1_000

    package var conversation: ConversationID
    package var seq: UInt64
    package var user: UserID
    package var rights: OpenGroupRights = .membership
    package var after: UserID?

    package init(of seq: UInt64, in conversation: ConversationID, for user: UserID, after: UserID? = nil) {
        self.conversation = conversation
        self.seq = seq
        self.user = user
        self.after = after
    }

    static var tag: UInt8 { 204 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.user, $0.after) }) { Self(of: $1, in: $0, for: $2, after: $3) }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserVotes]> {
        if let refusal = replica.refusal(ofResponsesTo: seq, in: conversation, for: user, with: rights) {
            return .refuse(refusal)
        }
        let partition = replica.partition
        let time = replica.time
        return .lookUp(for: user, .messages(in: [conversation])) { store -> ReadStep<[UserVotes]> in
            let found = try store.messages(
                partition: partition, conversation: conversation, at: time, after: seq - 1, before: seq + 1,
                descending: false, skip: 0, limit: 1, maxBytes: .max
            ).first?.message
            guard let found, found.state?.isDeleted != true else { return .refuse(.unknownMessage) }
            guard found.details?.poll != nil else { return .refuse(.invalid) }
            let choices = try store.choices(
                in: PollChange.table, partition: partition, conversation: conversation, target: seq, after: after,
                limit: Self.pageSize)
            return .answer(choices.map(UserVotes.init))
        } then: { step, _ in
            step
        }
    }
}
