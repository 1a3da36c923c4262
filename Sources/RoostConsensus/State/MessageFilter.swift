package import RoostModel

/// Saves looking up new message ids in the tables, with a Bloom filter for each recently active conversation. Ids of
/// other conversations are looked up, so nothing has to be read when a node starts.
///
/// A class, so that one partition's lookups see what it has just inserted; it belongs to that partition alone.
package final class MessageFilter: KnownMessages {
    /// Asks for the ids that a conversation has in the tables.
    package struct Request: Sendable, Equatable {
        package var conversation: ConversationID
        /// The log index from which the filter has seen the conversation's messages.
        var since: UInt64
    }

    private final class Entry {
        let since: UInt64
        var recent = BloomFilter()
        /// Nil until it is loaded.
        var stored: BloomFilter?
        var isRequested = false
        /// The newest seq: the filters hold no more ids than that.
        var size: UInt64 = 0
        init(since: UInt64) { self.since = since }
    }

    /// A conversation with a new message moves to `young`. When that is full, `old` is dropped.
    private var young: [ConversationID: Entry] = [:]
    private var old: [ConversationID: Entry] = [:]
    private var requests: [Request] = []
    private let capacity: Int
    private let maxIDs: UInt64
    /// The sum of the entries' sizes.
    private var size: UInt64 = 0
    private let known: any KnownMessages

    /// - Parameters:
    ///   - capacity: the most conversations that have a filter.
    ///   - maxIDs: the most ids in all filters together. A conversation that does not fit has no filter.
    package init(capacity: Int, maxIDs: UInt64, known: any KnownMessages) {
        self.capacity = capacity
        self.maxIDs = maxIDs
        self.known = known
    }

    /// Call for every message that is applied, with the index of its entry.
    package func insert(_ id: MessageID, seq: UInt64, in conversation: ConversationID, at index: UInt64) {
        let entry = young[conversation] ?? promote(conversation, at: index)
        size -= entry.size
        guard seq <= maxIDs - size else {
            young[conversation] = nil
            return
        }
        entry.size = seq
        size += seq
        entry.recent.insert(id.storedHash)
        // For a single message, a lookup is cheaper than loading the ids.
        guard !entry.isRequested, index > entry.since, requests.count < capacity else { return }
        entry.isRequested = true
        requests.append(Request(conversation: conversation, since: entry.since))
    }

    private func promote(_ conversation: ConversationID, at index: UInt64) -> Entry {
        let entry = old.removeValue(forKey: conversation) ?? Entry(since: index)
        if young.count >= capacity / 2 {
            size -= old.values.reduce(0) { $0 + $1.size }
            (old, young) = (young, [:])
        }
        young[conversation] = entry
        return entry
    }

    /// The requests that the tables can answer, now that they have everything up to `index`.
    package func takeRequests(writtenThrough index: UInt64) -> [Request] {
        defer { requests.removeAll { $0.since <= index } }
        return requests.filter { $0.since <= index }
    }

    /// Pass nil if the read failed: the conversation's next message asks again.
    package func answer(_ request: Request, with stored: BloomFilter?) {
        guard let entry = entry(of: request.conversation), entry.since == request.since else { return }
        entry.stored = stored
        entry.isRequested = stored != nil
    }

    package func mayContain(_ id: MessageID, in conversation: ConversationID) -> Bool {
        guard let entry = entry(of: conversation), let stored = entry.stored else { return true }
        let hash = id.storedHash
        return stored.mayContain(hash) || entry.recent.mayContain(hash)
    }

    package func knownMessage(
        partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID
    ) -> MessageRow? {
        guard mayContain(id, in: conversation) else { return nil }
        return known.knownMessage(partition: partition, conversation: conversation, sender: sender, id: id)
    }

    private func entry(of conversation: ConversationID) -> Entry? { young[conversation] ?? old[conversation] }
}
