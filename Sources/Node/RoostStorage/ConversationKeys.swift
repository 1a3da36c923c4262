import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel
import Synchronization

/// A conversation as the tables know it.
struct ConversationKey: Hashable, Sendable {
    var partition: PartitionID
    var id: ConversationID

    /// See `TableHash`. The partition follows from the id.
    func _rawHashValue(seed: Int) -> Int { id._rawHashValue(seed: seed) }
}

/// Caches the integer keys of recently used conversations. Holds committed keys only.
final class ConversationKeys: Sendable {
    struct Known: Sendable {
        var key: Int64
        /// Hash of the last row written to `conversations`, to skip rewriting it unchanged. 0 if unknown.
        var fingerprint: UInt64
    }

    /// A cheap LRU: a used entry moves to `young`, and when that is full, `old` is dropped. The cache holds between
    /// half and all of `capacity`.
    private struct Generations {
        var young: [ConversationKey: Known] = [:]
        var old: [ConversationKey: Known] = [:]
    }
    private let generations = Mutex(Generations())
    private let half: Int

    init(capacity: Int) { half = max(1, capacity / 2) }

    func find(_ conversation: ConversationKey) -> Known? {
        generations.withLock { generations in
            if let known = generations.young[conversation] { return known }
            guard let known = generations.old[conversation] else { return nil }
            insert(known, for: conversation, into: &generations)
            return known
        }
    }

    /// An entry without a fingerprint never replaces an existing one.
    func insert(_ known: Known, for conversation: ConversationKey) {
        generations.withLock { generations in
            if known.fingerprint == 0, generations.young[conversation] != nil { return }
            insert(known, for: conversation, into: &generations)
        }
    }

    func removeAll() { generations.withLock { $0 = Generations() } }

    private func insert(
        _ known: Known, for conversation: ConversationKey, into generations: inout sending Generations
    ) {
        if generations.young.count >= half {
            generations.old = generations.young
            generations.young = [:]
        }
        generations.young[conversation] = known
    }
}

extension ConversationKeys {
    /// Reads the key from the table, bypassing the cache.
    static func select(_ conversation: ConversationKey, _ db: Database) throws -> Int64? {
        let rows = try db.rows(Self.selectKey, conversation.partition, conversation.id)
        guard let row = try rows.next() else { return nil }
        try row.check(.conversationKeys, of: conversation.partition)
        return try row.integer(0)
    }

    static func selectOrInsert(_ conversation: ConversationKey, _ db: Database) throws -> Int64 {
        if let key = try select(conversation, db) { return key }
        let key = (try db.firstInteger("SELECT max(key) FROM conversation_keys") ?? 0) + 1
        try db.insert(.conversationKeys, key, conversation.partition, conversation.id)
        return key
    }

    private static let selectKey = CheckedTable.conversationKeys.select("partition = ? AND id = ?")

    /// The key of a committed conversation, from memory or the table; nil if there are no rows of it.
    func key(_ conversation: ConversationKey, _ db: Database) throws -> Int64? {
        if let known = find(conversation) { return known.key }
        guard let key = try Self.select(conversation, db) else { return nil }
        insert(Known(key: key, fingerprint: 0), for: conversation)
        return key
    }
}
