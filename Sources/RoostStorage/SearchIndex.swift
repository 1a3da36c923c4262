import Foundation
import GRDB
internal import RoostChat
internal import RoostCore
import Synchronization

/// The full-text index. It is a separate database, so that writing it never delays a commit. It is derived from the
/// logs: after a crash it catches up, and if it is damaged it is rebuilt.
///
/// Each partition has a table, and each word is prefixed with its conversation's key. The cost of a search therefore
/// depends only on the conversations that it covers.
final class SearchIndex: Sendable {
    /// Gives one row new words. Without words, it deletes the rows.
    struct Change {
        var rows: ClosedRange<Int64>
        var words = ""
    }

    /// After the rules for words have changed, the log is indexed once more. New entries do not wait for that, and the
    /// old rows serve until they are replaced.
    enum Pass { case new, stale }

    /// Raise it when `SearchWords` gives other tokens.
    private static let rules = 1
    private static let name = "search.db"
    private static let seqBits: Int64 = 36
    private static let maxSeq: UInt64 = 1 << seqBits - 1

    let directory: String?
    private let opened = Mutex<DatabaseQueue?>(nil)
    /// Held from `lastIndexed` to `write`: searches and the background both update the index.
    let updating = Mutex(())
    /// `tidy` has written to the write-ahead log since it last emptied it.
    let isLogLong = Atomic(false)
    /// The file is rewritten at most once, because an attempt that fails for lack of space is costly.
    let mayRewrite = Atomic(true)

    /// Nothing is opened before it is needed. In memory without a directory.
    init(directory: String?) { self.directory = directory }

    static func change(_ seqs: ClosedRange<UInt64>, in key: Int64, text: String? = nil) -> Change {
        Change(
            rows: row(seqs.lowerBound, key)...row(seqs.upperBound, key),
            words: text.map { SearchWords.joined($0, prefix: term("", key)) } ?? "")
    }

    private static func row(_ seq: UInt64, _ key: Int64) -> Int64 { key << seqBits | Int64(min(seq, maxSeq)) }

    /// One token: to this tokenizer everything beyond ASCII is a letter.
    private static func term(_ word: String, _ key: Int64) -> String { "\(key)·\(word)" }

    static func table(_ partition: PartitionID) -> String { "words_\(partition.value)" }

    /// The last indexed entry of a partition's log. Drops an index that belongs to another store or is ahead of `applied`.
    func lastIndexed(_ partition: PartitionID, applied: UInt64, of store: Int64) throws(StoreError) -> UInt64 {
        try use { db in
            let select = "SELECT store, idx FROM places WHERE partition = ?"
            guard
                let place = try db.rows(select, partition).next().map({
                    (store: try $0.integer(0), index: try $0.bits(1))
                })
            else { return 0 }
            if place.store == store, place.index <= applied { return place.index }
            try db.inTransaction {
                try db.execute(sql: "DROP TABLE IF EXISTS \(Self.table(partition))")
                for table in ["places", "stale", "waste"] {
                    try db.run("DELETE FROM \(table) WHERE partition = ?", partition)
                }
                return .commit
            }
            return 0
        }
    }

    /// The entries that were indexed by other rules.
    func staleEntries(_ partition: PartitionID) throws(StoreError) -> (after: UInt64, through: UInt64)? {
        try use { db in
            try db.rows("SELECT idx, last FROM stale WHERE partition = ? AND idx < last", partition).next().map {
                (try $0.bits(0), try $0.bits(1))
            }
        }
    }

    func write(
        _ changes: [Change], _ partition: PartitionID, _ pass: Pass, through index: UInt64, of store: Int64
    ) throws(StoreError) {
        try use { db in
            try Transaction(db, writing: true).run(in: db) {
                if !changes.isEmpty { try Self.write(changes, to: partition, db) }
                switch pass {
                case .new: try db.run("INSERT OR REPLACE INTO places VALUES (?, ?, ?)", partition, store, index)
                case .stale: try db.run("UPDATE stale SET idx = ? WHERE partition = ?", index, partition)
                }
            }
        }
    }

    private static func write(_ changes: [Change], to partition: PartitionID, _ db: Database) throws {
        let table = Self.table(partition)
        if try !exists(table, db) {
            try db.execute(
                sql:
                    "CREATE VIRTUAL TABLE \(table) USING fts5(words, detail = none, columnsize = 0, tokenize = 'ascii')"
            )
        }
        var insert = try BoundStatement(db, "INSERT OR REPLACE INTO \(table) (rowid, words) VALUES (?, ?)")
        var deleted = 0
        // FTS5 writes a new segment whenever a rowid is not above the last. The sort is stable.
        for change in changes.sorted(by: { $0.rows.upperBound < $1.rows.upperBound }) {
            let (first, last) = (change.rows.lowerBound, change.rows.upperBound)
            if change.words.isEmpty {
                try db.run("DELETE FROM \(table) WHERE rowid BETWEEN ? AND ?", first, last)
                deleted += db.changesCount
            } else {
                insert.reset()
                try insert.bind(last)
                try insert.bind(change.words)
                try insert.run()
            }
        }
        if deleted > 0 { try count(deleted: deleted, in: partition, db) }
    }

    static func exists(_ table: String, _ db: Database) throws -> Bool {
        try db.firstInteger("SELECT 1 FROM sqlite_master WHERE name = ?", table) != nil
    }

    /// Seqs of messages that match all prefixes, within `ranges` and up to `last`, highest first.
    func seqs(
        _ beginnings: Set<String>, in key: Int64, _ partition: PartitionID, _ ranges: [SeqRange], through last: UInt64,
        limit: Int
    ) throws(StoreError) -> [UInt64] {
        let table = Self.table(partition)
        let wanted = beginnings.sorted().map { "\"\(Self.term($0, key))\" *" }.joined(separator: " ")
        return try use { db in
            guard try Self.exists(table, db) else { return [] }
            var seqs: [UInt64] = []
            for range in ranges.reversed() where seqs.count < limit && range.after < last {
                var statement = try BoundStatement(
                    db,
                    """
                    SELECT rowid FROM \(table) WHERE \(table) MATCH ? AND rowid BETWEEN ? AND ?
                    ORDER BY rowid DESC LIMIT ?
                    """)
                statement.reset()
                try statement.bind(wanted)
                try statement.bind(Self.row(range.after + 1, key))
                try statement.bind(Self.row(min(range.through ?? last, last), key))
                try statement.bind(Int64(limit - seqs.count))
                let rows = try statement.rows()
                while let row = try rows.next() { seqs.append(try row.bits(0) & Self.maxSeq) }
            }
            return seqs
        }
    }

    func close() {
        opened.withLock { queue in
            try? queue?.close()
            queue = nil
        }
    }

    /// Deletes the index and its files. The next use starts a new one.
    func drop() {
        close()
        guard let directory else { return }
        for suffix in ["", "-wal", "-shm"] { unlink("\(directory)/\(Self.name)\(suffix)") }
    }

    /// Reports every error as temporary, because a node can run without its index.
    func use<T>(_ body: (Database) throws -> T) throws(StoreError) -> T {
        do {
            return try queue().inDatabase(body)
        } catch {
            let known = error as? DatabaseError
            if let known, [.SQLITE_CORRUPT, .SQLITE_NOTADB].contains(known.resultCode) { drop() }
            throw .full("\(Self.name): \(known?.message ?? "\(type(of: error))")")
        }
    }

    private func queue() throws -> DatabaseQueue {
        try opened.withLock { opened in
            if let opened { return opened }
            var configuration = Configuration()
            configuration.busyMode = .timeout(5)
            let queue =
                try directory.map { try DatabaseQueue(path: "\($0)/\(Self.name)", configuration: configuration) }
                ?? DatabaseQueue(configuration: configuration)
            try queue.inDatabase { db in
                try db.execute(
                    sql: """
                        PRAGMA auto_vacuum = INCREMENTAL;
                        PRAGMA journal_mode = WAL;
                        PRAGMA secure_delete = ON;
                        PRAGMA synchronous = NORMAL;
                        CREATE TABLE IF NOT EXISTS places (
                            partition INTEGER PRIMARY KEY, store INTEGER NOT NULL, idx INTEGER NOT NULL);
                        CREATE TABLE IF NOT EXISTS stale (
                            partition INTEGER PRIMARY KEY, idx INTEGER NOT NULL, last INTEGER NOT NULL);
                        \(Self.wasteTable)
                        """)
                guard try Int.fetchOne(db, sql: "PRAGMA user_version") != Self.rules else { return }
                try db.execute(
                    sql: """
                        INSERT OR REPLACE INTO stale SELECT partition, 0, idx FROM places;
                        INSERT OR REPLACE INTO waste (partition, deleted) SELECT partition, idx FROM places;
                        PRAGMA user_version = \(Self.rules);
                        """)
            }
            opened = queue
            return queue
        }
    }
}
