internal import RoostChat
internal import RoostCore
import RoostModel
import Synchronization

/// Saves looking up new message ids in the tables, with a Bloom filter for each recently active conversation. Ids of
/// other conversations are looked up, so nothing has to be read when a node starts.
///
/// A class, so that one partition's lookups see what it has just inserted; it belongs to that partition alone.
final class MessageFilter: KnownMessages {
    /// Asks for the ids that a conversation has in the tables.
    struct Request: Sendable, Equatable {
        var conversation: ConversationID
        /// The log index from which the filter has seen the conversation's messages.
        var since: UInt64
    }

    /// The number of ids that the filters of all partitions of a node may hold together.
    final class Budget: Sendable {
        private let total: Int
        private let free: Atomic<Int>

        init(ids: Int) {
            total = ids
            free = Atomic(ids)
        }

        fileprivate var left: Int { free.load(ordering: .relaxed) }
        fileprivate var isTight: Bool { left < total / 2 }
        fileprivate func charge(_ ids: Int) { free.wrappingSubtract(ids, ordering: .relaxed) }
    }

    private final class Entry {
        let since: UInt64
        var recent = BloomFilter()
        /// Nil until it is loaded.
        var stored: BloomFilter?
        var isRequested = false
        private let budget: Budget
        /// The filters hold no more ids than this.
        var size = 0 { didSet { budget.charge(size - oldValue) } }

        init(since: UInt64, budget: Budget) {
            self.since = since
            self.budget = budget
        }

        deinit { budget.charge(-size) }
    }

    /// Loading this many ids costs about as much as looking one up.
    private static let idsPerLookup: UInt64 = 4_096

    /// A conversation with a new message moves to `young`. When that is full, `old` is dropped.
    private var young: [ConversationID: Entry] = [:]
    private var old: [ConversationID: Entry] = [:]
    private var requests: [Request] = []
    private let capacity: Int
    private let budget: Budget
    private let known: any KnownMessages

    /// - Parameter capacity: the most conversations that have a filter.
    init(capacity: Int, budget: Budget, known: any KnownMessages) {
        self.capacity = capacity
        self.budget = budget
        self.known = known
    }

    /// Call for every message that is applied, with the index of its entry.
    func insert(_ id: MessageID, seq: UInt64, in conversation: ConversationID, at index: UInt64) {
        let entry = young[conversation] ?? promote(conversation, at: index)
        // A new conversation has no stored ids.
        if seq == 1 { (entry.stored, entry.isRequested) = (BloomFilter(), true) }
        // The stored ids are loaded once lookups have cost as much as that will.
        let loads = !entry.isRequested && entry.size > seq / Self.idsPerLookup && requests.count < capacity
        let size = loads ? Int(clamping: seq) : entry.size + 1
        // A conversation takes no more than it leaves free, so long ones cannot crowd out short ones.
        guard size <= (budget.left + entry.size) / 2 else {
            young[conversation] = nil
            return
        }
        entry.size = size
        entry.recent.insert(id.storedHash)
        guard loads else { return }
        entry.isRequested = true
        requests.append(Request(conversation: conversation, since: entry.since))
    }

    /// If room is scarce, drops the filters of conversations that have had no message since the last call.
    func dropIdle() {
        if budget.isTight { (old, young) = (young, [:]) }
    }

    private func promote(_ conversation: ConversationID, at index: UInt64) -> Entry {
        let entry = old.removeValue(forKey: conversation) ?? Entry(since: index, budget: budget)
        if young.count >= capacity / 2 { (old, young) = (young, [:]) }
        young[conversation] = entry
        return entry
    }

    /// The requests that the tables can answer, now that they have everything up to `index`.
    func takeRequests(writtenThrough index: UInt64) -> [Request] {
        defer { requests.removeAll { $0.since <= index } }
        return requests.filter { $0.since <= index }
    }

    /// Pass nil if the read failed: the conversation's next message asks again.
    func answer(_ request: Request, with stored: BloomFilter?) {
        guard let entry = entry(of: request.conversation), entry.since == request.since else { return }
        entry.stored = stored
        entry.isRequested = stored != nil
    }

    func mayContain(_ id: MessageID, in conversation: ConversationID) -> Bool {
        guard let entry = entry(of: conversation), let stored = entry.stored else { return true }
        let hash = id.storedHash
        return stored.mayContain(hash) || entry.recent.mayContain(hash)
    }

    func knownMessage(
        partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID
    ) -> MessageRow? {
        guard mayContain(id, in: conversation) else { return nil }
        return known.knownMessage(partition: partition, conversation: conversation, sender: sender, id: id)
    }

    private func entry(of conversation: ConversationID) -> Entry? { young[conversation] ?? old[conversation] }
}
