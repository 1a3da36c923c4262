package import RoostCore
package import RoostModel

/// Finds the polls of a conversation that are still open and in which the given users have voted, newest first.
package struct OpenVotesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The most polls that one read looks at.
    private static let limit: Int = 1_000

    package var conversation: ConversationID
    package var users: [UserID]

    package init(of users: [UserID], in conversation: ConversationID) {
        self.users = users
        self.conversation = conversation
    }

    static var tag: UInt8 { 247 }
    var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.conversation) }, Self.init(of:in:)) }

    /// Returns for each user the seqs of the open polls in which they have voted, in the order of `users`.
    package func answer(in replica: ReplicaView) -> ReadStep<[[UInt64]]> {
        let partition = replica.partition
        let time = replica.time
        return .lookUp(for: users.first, .messages(in: [conversation])) { store in
            let voted = try store.targets(
                in: PollChange.table, partition: partition, conversation: conversation, of: Set(users),
                limit: Self.limit)
            let open: Set<UInt64> = try Set(voted.values.joined()).filter {
                try store.messages(
                    partition: partition, conversation: conversation, at: time, after: $0 - 1, before: $0 + 1,
                    descending: false, skip: 0, limit: 1, maxBytes: .max
                ).first?.message.details?.poll?.isClosed == false
            }
            return users.map { (voted[$0] ?? []).filter(open.contains) }
        }
    }
}

extension SendCommand {
    /// Makes the change with which the server takes back the vote of somebody who is no longer a member.
    package init(withdrawingVoteOf user: UserID, from seq: UInt64, in conversation: ConversationID, id: MessageID) {
        self.init(Self.withdrawal(of: user), of: seq, in: conversation, by: user, id: id)
    }

    var withdrawsVote: Bool { device == .reader && change?.kind == Self.withdrawal(of: sender) }

    private static func withdrawal(of user: UserID) -> MessageChange.Kind {
        PollChange.vote(for: []).replacing([Choice(of: user, [])]).kind
    }
}
