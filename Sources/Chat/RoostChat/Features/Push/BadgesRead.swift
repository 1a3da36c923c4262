package import RoostCore
internal import RoostModel

/// The numbers of a member's unread messages in one conversation. They apply only if no unread message is both in a
/// thread and in the main line, which is the conversation outside its threads.
package struct QuickCount: Sendable, Equatable {
    package var inMainLine: UInt64
    package var onlyInThreads: UInt64

    package init(inMainLine: UInt64, onlyInThreads: UInt64) {
        self.inMainLine = inMainLine
        self.onlyInThreads = onlyInThreads
    }

    /// Returns what the conversation adds to the badge, or nil if that depends on how many of the messages are
    /// mentions.
    func badge(at level: NotifyLevel) -> UInt64? {
        level == .mentions && inMainLine > 0 ? nil : inMainLine + onlyInThreads
    }
}

package protocol BadgeStore {
    /// Counts each reader's unread messages in one transaction, with at most two SQL statements per reader. A count is
    /// nil if it would need more statements, for example because a message above the reader's read mark is deleted or
    /// hidden.
    /// - Parameter readers: the members to count for, who must all have the same partition and time.
    func quickCounts(for readers: [ConversationReader]) throws(StoreError) -> [QuickCount?]
}

/// Counts one partition's share of each user's badge, the number on the app's icon. That is the sum of `total_unread`
/// over the user's conversations, except muted and archived ones. Where the user is notified only of mentions,
/// `priority_unread` counts instead.
package struct BadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    private typealias Lookup = (
        user: Int, reader: ConversationReader, preferences: NotifyPreferences, key: BadgeCache.Key
    )

    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 107 }
    var needs: StateNeeds { .lists(users) }
    /// The leader need not prove that it still leads. A badge that is a moment old does no harm, while a proof from
    /// every partition for every round of pushes would be expensive.
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    /// Returns each user's sum, in the order of `users`.
    package func answer(in replica: ReplicaView) -> ReadStep<[UInt64]> { answer(in: replica, preferences: []) }

    fileprivate func answer(in replica: ReplicaView, preferences: [NotifyPreferences]) -> ReadStep<[UInt64]> {
        // The level in a group without a name depends on its size, which is known only while the group is loaded.
        var unnamed: [ConversationID] = []
        for (user, account) in zip(users, preferences) where account.level != .all {
            replica.state.forEachConversation(of: user) { if $0.isUnnamedPrivateGroup { unnamed.append($0.id) } }
        }
        guard !unnamed.isEmpty else { return count(in: replica, preferences: preferences) }
        return .load(.conversations(unnamed.sortedOnce, for: users.first)) { count(in: $0, preferences: preferences) }
    }

    private func count(in replica: ReplicaView, preferences: [NotifyPreferences]) -> ReadStep<[UInt64]> {
        var known: [UInt64] = users.map { _ in 0 }
        var lookups: [Lookup] = []
        for (place, user) in users.enumerated() {
            let account = preferences.dropFirst(place).first ?? .standard
            func own(in conversation: ConversationState) -> NotifyPreferences {
                let level = conversation.notifyLevel(of: user, inAccount: account.level)
                return NotifyPreferences(level: level, blocked: level == .all ? [] : account.blocked)
            }
            var uncounted: [ConversationID] = []
            replica.state.forEachConversation(of: user) { conversation in
                guard conversation.mayCountInBadge(of: user, at: replica.time) else { return }
                let key = BadgeCache.Key(conversation, user, own(in: conversation), replica.state.journal)
                guard let count = replica.state.badges[key] else { return uncounted.append(conversation.id) }
                known[place] += count
            }
            lookups += uncounted.compactMap { id in
                replica.state.viewing(id, as: user) { conversation -> Lookup in
                    let chosen = own(in: conversation)
                    let key = BadgeCache.Key(conversation, user, chosen, replica.state.journal)
                    return (place, ConversationReader(of: conversation, for: user, in: replica), chosen, key)
                }
            }
        }
        guard !lookups.isEmpty else { return .answer(known) }
        let readers = lookups.map(\.reader)
        let chosen = lookups.map(\.preferences)
        return .lookUp(for: users.first, .messages(in: readers.map(\.conversation).sortedOnce)) {
            try Self.counts(for: readers, with: chosen, in: $0)
        } then: { [known, lookups] counts, replica in
            var sums = known
            for (lookup, count) in zip(lookups, counts) {
                sums[lookup.user] += count
                replica.state.badges[lookup.key] = count
            }
            return .answer(sums)
        }
    }

    private static func counts(
        for readers: [ConversationReader], with preferences: [NotifyPreferences], in store: any ChatStore
    ) throws -> [UInt64] {
        var counts = zip(try store.quickCounts(for: readers), preferences).map { $0?.badge(at: $1.level) }
        let rest = counts.indices.filter { counts[$0] == nil }
        let found = try fullCounts(for: rest.map { readers[$0] }, with: rest.map { preferences[$0] }, in: store)
        for (place, count) in zip(rest, found) { counts[place] = count }
        return counts.map { $0 ?? 0 }
    }

    /// Counts the badges in all cases, including those that `quickCounts` cannot handle. It takes about twenty SQL
    /// statements for each reader who cannot share another reader's count.
    static func fullCounts(
        for readers: [ConversationReader], with preferences: [NotifyPreferences], in store: any ChatStore
    )
        throws -> [UInt64]
    {
        let groups = Dictionary(grouping: readers.filter { !$0.isDirect }, by: \.conversation)
        let particular = try groups.filter { $0.value.count > 1 }.mapValues { try store.usersWithOwnCounts(among: $0) }
        // Members who follow no thread and have read equally far have the same unread messages, so they share a count.
        var shared: [ConversationID: [UInt64: (messages: UInt64, mentions: UInt64)]] = [:]
        return try zip(readers, preferences).map { reader, own in
            let id = reader.conversation
            let range = SeqRange(after: reader.read, through: reader.received.through)
            let isOrdinary = reader.hidden.isEmpty && particular[id]?.contains(reader.user) == false
            let known = isOrdinary ? shared[id]?[reader.read] : nil
            let main =
                try known
                ?? store.unread(
                    partition: reader.partition, conversation: id, by: reader.user, in: range, hidden: reader.hidden,
                    at: reader.time)
            if isOrdinary { shared[id, default: [:]][reader.read] = main }
            let threads =
                try !isOrdinary && reader.hasReplies ? store.threadCounts(for: reader, blocked: own.blocked) : .init()
            guard own.level == .mentions else { return main.messages + threads.onlyInThreads }
            return try threads.priorityUnread(
                besideMentions: reader.mentions(main.mentions, in: range, without: Set(own.blocked), in: store))
        }
    }
}

/// A `BadgesRead` that also carries the users' notification preferences. It is needed if one of the users has the level
/// `mentions` in their account, or has blocked somebody.
package struct PriorityBadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    var users: [UserID]
    /// Each user's preferences, in the order of `users`.
    var preferences: [NotifyPreferences]

    package init(of users: [UserID], preferences: [NotifyPreferences]) {
        self.users = users
        self.preferences = preferences
    }

    static var tag: UInt8 { 65 }
    var needs: StateNeeds { .lists(users) }
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.preferences) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[UInt64]> {
        BadgesRead(of: users).answer(in: replica, preferences: preferences)
    }
}
