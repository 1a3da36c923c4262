package import RoostCore
internal import RoostModel

/// The sum of `total_unread` over each of these users' conversations in the partition, except muted and archived ones.
package struct BadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    private typealias Lookup = (user: Int, reader: ConversationReader, key: BadgeCache.Key)

    private static let conversationsOfUser: Int = 32

    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 107 }
    var needs: StateNeeds { .lists(users) }
    /// A badge that is a moment old does no harm, and a proof from every partition for every round would.
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    /// The sums are in the order of `users`.
    package func answer(in replica: ReplicaView) -> ReadStep<[UInt64]> {
        var (known, lookups): ([UInt64], [Lookup]) = (users.map { _ in 0 }, [])
        for (place, user) in users.enumerated() {
            var latest = Lowest<ConversationPlace>(Self.conversationsOfUser)
            replica.state.forEachConversation(of: user) { conversation in
                guard conversation.mayCountInBadge(of: user, at: replica.time) else { return }
                guard let count = replica.state.badges[.init(conversation, user, replica.state.journal)] else {
                    if latest.hasRoom(for: conversation.place) { latest.insert(conversation.place) }
                    return
                }
                known[place] += count
            }
            lookups += latest.take().compactMap { found in
                replica.state.viewing(found.conversation, as: user) { conversation -> Lookup in
                    let key = BadgeCache.Key(conversation, user, replica.state.journal)
                    return (place, ConversationReader(of: conversation, for: user, in: replica), key)
                }
            }
        }
        guard !lookups.isEmpty else { return .answer(known) }
        let readers = lookups.map(\.reader)
        return .lookUp(for: users.first, .messages(in: readers.map(\.conversation).sortedOnce)) {
            try Self.counts(for: readers, in: $0)
        } then: { [known, lookups] counts, replica in
            var sums = known
            for (lookup, count) in zip(lookups, counts) {
                sums[lookup.user] += count
                replica.state.badges[lookup.key] = count
            }
            return .answer(sums)
        }
    }

    private static func counts(for readers: [ConversationReader], in store: any ChatStore) throws -> [UInt64] {
        let groups = Dictionary(grouping: readers.filter { !$0.isDirect }, by: \.conversation)
        let particular = try groups.filter { $0.value.count > 1 }.mapValues { try store.usersWithOwnCounts(among: $0) }
        // Members who follow no thread, and have read equally far, lack the same messages.
        var shared: [ConversationID: [UInt64: UInt64]] = [:]
        return try readers.map { reader in
            let (id, range) = (reader.conversation, SeqRange(after: reader.read, through: reader.received.through))
            let isOrdinary = reader.hidden.isEmpty && particular[id]?.contains(reader.user) == false
            if isOrdinary, let count = shared[id]?[reader.read] { return count }
            var count = try store.unread(
                partition: reader.partition, conversation: id, by: reader.user, in: range, hidden: reader.hidden,
                at: reader.time
            ).messages
            if isOrdinary {
                shared[id, default: [:]][reader.read] = count
            } else if reader.hasReplies {
                count += try store.threadCounts(for: reader, blocked: []).onlyInThreads
            }
            return count
        }
    }
}
