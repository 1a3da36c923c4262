public import RoostCore
package import RoostModel

/// Stores the reactions to a message as a `Tally`: a row with each user's latest emoji, and the totals of all users.
extension ReactionChange: Tally {
    package static let table: CheckedTable = CheckedTable(
        14, "reactions", key: ["conversation", "target", "user"], values: ["emoji"])
    package static var repeatsOwnChoice: Bool { false }

    package var kind: MessageChange.Kind { .reactions(self) }
    package var withoutTotals: Self { Self(users: users) }

    package var choices: [Choice] {
        get { users.map { Choice(of: $0.user, $0.emoji) } }
        set { users = newValue.map { UserReactions(user: $0.user, emoji: $0.values) } }
    }

    package mutating func count(_ all: [Choice], for message: Message) {
        counts = ReactionCount.of(all.map(UserReactions.init(stored:)))
    }

    package func shown(with choices: [Choice]) -> Self {
        Self(users: choices.map(UserReactions.init(stored:)), counts: ReactionCount.merged(counts))
    }

    package func show(in message: inout Message, own: () throws -> [String]) rethrows {
        guard !counts.isEmpty else { return }
        var state = message.state ?? MessageState()
        kind.apply(to: &state)
        state.ownReactions = Emoji.distinct(try own())
        message.state = state
    }
}

extension UserReactions {
    /// Converts a stored choice. Old rows hold each emoji as its sender spelled it, so different spellings of one emoji
    /// are merged here.
    fileprivate init(stored choice: Choice) { self.init(user: choice.user, emoji: Emoji.distinct(choice.values)) }
}

extension TallyStore {
    /// Returns who has reacted to a message and with which emoji, sorted by user.
    package func reactions(
        partition: PartitionID, conversation: ConversationID, target: UInt64
    ) throws(StoreError) -> [UserReactions] {
        try choices(in: ReactionChange.table, partition: partition, conversation: conversation, target: target)
            .map(UserReactions.init(stored:))
    }
}

extension ReactionChange: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.counts) }, Self.init) }
}

extension UserReactions: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.emoji) }, Self.init) }
}

extension ReactionCount: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.emoji, $0.count) }, Self.init) }
}
