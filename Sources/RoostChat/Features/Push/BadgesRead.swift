package import RoostCore
internal import RoostModel

/// A member's unread messages in one conversation, where none of them is both in the main line and in a thread.
package struct QuickCount: Sendable, Equatable {
    package var inMainLine: UInt64
    package var onlyInThreads: UInt64

    package init(inMainLine: UInt64, onlyInThreads: UInt64) {
        self.inMainLine = inMainLine
        self.onlyInThreads = onlyInThreads
    }

    /// Returns nil if the badge depends on how many of the messages are mentions.
    func badge(at level: NotifyLevel) -> UInt64? {
        level == .mentions && inMainLine > 0 ? nil : inMainLine + onlyInThreads
    }
}

package protocol BadgeStore {
    /// Counts in one transaction, with at most two statements for a reader. A count is nil if it needs more, as when a
    /// message above the reader's mark is deleted or hidden.
    /// - Parameter readers: they must have the same partition and time.
    func quickCounts(for readers: [ConversationReader]) throws(StoreError) -> [QuickCount?]
}

/// The sum of `total_unread` over each of these users' conversations in the partition, except muted and archived ones.
/// Where a user's level is `mentions`, `priority_unread` counts instead.
package struct BadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    private typealias Lookup = (
        user: Int, reader: ConversationReader, preferences: NotifyPreferences, key: BadgeCache.Key
    )

    private static let conversationsOfUser: Int = 32

    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 107 }
    var needs: StateNeeds { .lists(users) }
    /// A badge that is a moment old does no harm, and a proof from every partition for every round would.
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    /// The sums are in the order of `users`.
    package func answer(in replica: ReplicaView) -> ReadStep<[UInt64]> { answer(in: replica, preferences: []) }

    fileprivate func answer(in replica: ReplicaView, preferences: [NotifyPreferences]) -> ReadStep<[UInt64]> {
        var known: [UInt64] = users.map { _ in 0 }
        var lookups: [Lookup] = []
        for (place, user) in users.enumerated() {
            let account = preferences.dropFirst(place).first ?? .standard
            func own(in conversation: ConversationState) -> NotifyPreferences {
                let level = conversation.notifyLevel(of: user, inAccount: account.level)
                return NotifyPreferences(level: level, blocked: level == .all ? [] : account.blocked)
            }
            var latest = Lowest<ConversationPlace>(Self.conversationsOfUser)
            replica.state.forEachConversation(of: user) { conversation in
                guard conversation.mayCountInBadge(of: user, at: replica.time) else { return }
                let key = BadgeCache.Key(conversation, user, own(in: conversation), replica.state.journal)
                guard let count = replica.state.badges[key] else {
                    if latest.hasRoom(for: conversation.place) { latest.insert(conversation.place) }
                    return
                }
                known[place] += count
            }
            lookups += latest.take().compactMap { found in
                replica.state.viewing(found.conversation, as: user) { conversation -> Lookup in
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

    /// Counts in every case, with about twenty statements for a reader who differs from the others.
    static func fullCounts(
        for readers: [ConversationReader], with preferences: [NotifyPreferences], in store: any ChatStore
    )
        throws -> [UInt64]
    {
        let groups = Dictionary(grouping: readers.filter { !$0.isDirect }, by: \.conversation)
        let particular = try groups.filter { $0.value.count > 1 }.mapValues { try store.usersWithOwnCounts(among: $0) }
        // Members who follow no thread, and have read equally far, lack the same messages.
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

/// A `BadgesRead` for users of whom some have the level `mentions` in their accounts, or have blocked somebody.
package struct PriorityBadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    var users: [UserID]
    /// They are in the order of `users`.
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
