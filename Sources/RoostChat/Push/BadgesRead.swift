package import RoostCore
internal import RoostModel

/// The sum of `total_unread` over each of these users' conversations in the partition, except muted and archived ones.
/// Where a user's level is `mentions`, `priority_unread` counts instead.
package struct BadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    private typealias Lookup = (user: Int, reader: ConversationReader, level: NotifyLevel, key: BadgeCache.Key)

    private static let conversationsOfUser: Int = 32

    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 107 }
    var needs: StateNeeds { .lists(users) }
    /// A badge that is a moment old does no harm, and a proof from every partition for every round would.
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    /// The sums are in the order of `users`.
    package func answer(in replica: ReplicaView) -> ReadStep<[UInt64]> { answer(in: replica, onlyMentions: []) }

    fileprivate func answer(in replica: ReplicaView, onlyMentions: Set<UserID>) -> ReadStep<[UInt64]> {
        var (known, lookups): ([UInt64], [Lookup]) = (users.map { _ in 0 }, [])
        for (place, user) in users.enumerated() {
            let usual: NotifyLevel = onlyMentions.contains(user) ? .mentions : .all
            var latest = Lowest<ConversationPlace>(Self.conversationsOfUser)
            replica.state.forEachConversation(of: user) { conversation in
                guard conversation.mayCountInBadge(of: user, at: replica.time) else { return }
                let level = conversation.notifyLevel(of: user, inAccount: usual)
                guard let count = replica.state.badges[.init(conversation, user, level, replica.state.journal)] else {
                    if latest.hasRoom(for: conversation.place) { latest.insert(conversation.place) }
                    return
                }
                known[place] += count
            }
            lookups += latest.take().compactMap { found in
                replica.state.viewing(found.conversation, as: user) { conversation -> Lookup in
                    let level = conversation.notifyLevel(of: user, inAccount: usual)
                    let key = BadgeCache.Key(conversation, user, level, replica.state.journal)
                    return (place, ConversationReader(of: conversation, for: user, in: replica), level, key)
                }
            }
        }
        guard !lookups.isEmpty else { return .answer(known) }
        let (readers, levels) = (lookups.map(\.reader), lookups.map(\.level))
        return .lookUp(for: users.first, .messages(in: readers.map(\.conversation).sortedOnce)) {
            try Self.counts(for: readers, at: levels, in: $0)
        } then: { [known, lookups] counts, replica in
            var sums = known
            for (lookup, count) in zip(lookups, counts) {
                sums[lookup.user] += count
                replica.state.badges[lookup.key] = count
            }
            return .answer(sums)
        }
    }

    private static func counts(for readers: [ConversationReader], at levels: [NotifyLevel], in store: any ChatStore)
        throws -> [UInt64]
    {
        let groups = Dictionary(grouping: readers.filter { !$0.isDirect }, by: \.conversation)
        let particular = try groups.filter { $0.value.count > 1 }.mapValues { try store.usersWithOwnCounts(among: $0) }
        // Members who follow no thread, and have read equally far, lack the same messages.
        var shared: [ConversationID: [UInt64: (messages: UInt64, mentions: UInt64)]] = [:]
        return try zip(readers, levels).map { reader, level in
            let (id, range) = (reader.conversation, SeqRange(after: reader.read, through: reader.received.through))
            let isOrdinary = reader.hidden.isEmpty && particular[id]?.contains(reader.user) == false
            let known = isOrdinary ? shared[id]?[reader.read] : nil
            let main =
                try known
                ?? store.unread(
                    partition: reader.partition, conversation: id, by: reader.user, in: range, hidden: reader.hidden,
                    at: reader.time)
            if isOrdinary { shared[id, default: [:]][reader.read] = main }
            let threads = try !isOrdinary && reader.hasReplies ? store.threadCounts(for: reader, blocked: []) : .init()
            return level == .all
                ? main.messages + threads.onlyInThreads : threads.priorityUnread(besideMentions: main.mentions)
        }
    }
}

/// A `BadgesRead` for users of whom some have the level `mentions` in their accounts.
package struct PriorityBadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    var users: [UserID]
    var onlyMentions: [UserID]

    package init(of users: [UserID], onlyMentions: [UserID]) { (self.users, self.onlyMentions) = (users, onlyMentions) }

    static var tag: UInt8 { 65 }
    static var since: UInt16 { NotifyLevel.since }
    var needs: StateNeeds { .lists(users) }
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.onlyMentions) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[UInt64]> {
        BadgesRead(of: users).answer(in: replica, onlyMentions: Set(onlyMentions))
    }
}
