import Foundation
import GRDB
import GRDBSQLite
internal import RoostChat
import Synchronization

/// The full-text index (docs/internals/decisions/0032-erasing.md). It is a separate database, so that writing it never
/// delays a commit. It follows the table `messages`: after a crash it catches up, and if it is damaged it is rebuilt.
/// `ConversationIndex` reads and writes its rows.
final class SearchIndex: Sendable {
    /// Raise it when the tables change, or `SearchWords` gives other tokens. A file of another format is deleted.
    private static let format = 4
    private static let name = "search.db"
    private static let pagesAStep = 256
    /// The most memory for `filters`. The conversations beyond it are searched without a filter.
    private static let maxFilterBytes = 16 << 20

    let backlog = Mutex(SearchBacklog())
    /// Held during an update: searches and the background both make them.
    let updating = Mutex(())
    private let directory: String?
    private let opened = Mutex<DatabaseQueue?>(nil)
    /// The filters of the conversations that have not changed since a search of all open groups, by their keys.
    private let filters = Mutex<(byKey: [Int64: WordFilter], bytes: Int)>(([:], 0))
    /// The files may hold words that were removed, also by an earlier process.
    private let hasRemoved = Atomic(true)

    /// Nothing is opened before it is needed. In memory without a directory.
    init(directory: String?) { self.directory = directory }

    func read<T>(_ key: Int64, _ body: (ConversationIndex) throws -> T) throws(StoreError) -> T {
        try use { try body(ConversationIndex(db: $0, key: key)) }
    }

    /// Returns the filter of a conversation's indexed words. The caller must hold `updating`.
    func filter(of key: Int64) throws(StoreError) -> WordFilter {
        let (known, bytes) = filters.withLock { ($0.byKey[key], $0.bytes) }
        if let known { return known }
        guard bytes < Self.maxFilterBytes else { return .everything }
        let filter = try read(key) { try $0.filter() }
        filters.withLock {
            $0.byKey[key] = filter
            $0.bytes += filter.bytes
        }
        return filter
    }

    /// The highest key of a conversation in the index.
    func lastKey() throws(StoreError) -> Int64 {
        try use { try $0.firstInteger("SELECT max(conversation) FROM places") ?? 0 }
    }

    func write(_ updates: [ConversationIndex.Update]) throws(StoreError) {
        guard !updates.isEmpty else { return }
        filters.withLock { filters in
            for update in updates { filters.bytes -= filters.byKey.removeValue(forKey: update.key)?.bytes ?? 0 }
        }
        try use { db in
            try Transaction(db, writing: true).run(in: db) {
                for update in updates {
                    try ConversationIndex(db: db, key: update.key).write(update)
                    if update.removes { hasRemoved.store(true, ordering: .relaxed) }
                }
            }
        }
    }

    /// Takes removed words out of the files, and gives some space back. Returns whether there is more to do.
    func tidy() throws(StoreError) -> Bool {
        guard directory != nil, hasRemoved.load(ordering: .relaxed) else { return false }
        return try use { db in
            // Up to an eighth of the file stays free for new words.
            let spare = max(SQLiteStore.worthTidying, try db.pragma("page_count") / 8)
            let isShrinking = try db.pragma("freelist_count") >= spare && db.giveBack(pages: Self.pagesAStep) > 0
            let isBlocked = try db.pragma("wal_checkpoint(TRUNCATE)") != 0
            CheckedFile.forgetPages(db)
            hasRemoved.store(isShrinking || isBlocked, ordering: .relaxed)
            return isShrinking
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
        deleteFiles()
        filters.withLock { $0 = ([:], 0) }
        backlog.withLock { $0.addAll() }
    }

    private func deleteFiles() {
        guard let directory else { return }
        for suffix in ["", "-wal", "-shm"] { unlink("\(directory)/\(Self.name)\(suffix)") }
    }

    /// Reports every error as temporary, because a node can run without its index.
    private func use<T>(_ body: (Database) throws -> T) throws(StoreError) -> T {
        do {
            return try queue().inDatabase(body)
        } catch {
            let known = error as? DatabaseError
            // A `StoreError` here is a column of the wrong type.
            if error is StoreError || [.SQLITE_CORRUPT, .SQLITE_NOTADB].contains(known?.resultCode) { drop() }
            throw .full("\(Self.name): \(known?.message ?? "\(type(of: error))")")
        }
    }

    private func queue() throws -> DatabaseQueue {
        try opened.withLock { opened in
            if let opened { return opened }
            var queue = try open()
            if try queue.inDatabase({ try $0.pragma("user_version") }) != Self.format {
                try queue.close()
                deleteFiles()
                queue = try open()
                try queue.inDatabase(Self.create)
            }
            opened = queue
            return queue
        }
    }

    private func open() throws -> DatabaseQueue {
        guard let directory else { return try DatabaseQueue() }
        var configuration = Configuration()
        configuration.prepareDatabase { db in
            try CheckedFile.install(in: db, check: nil)
            try db.execute(sql: "PRAGMA secure_delete = ON; PRAGMA synchronous = NORMAL")
        }
        return try DatabaseQueue(path: "\(directory)/\(Self.name)", configuration: configuration)
    }

    private static func create(_ db: Database) throws {
        try db.execute(
            sql: """
                PRAGMA auto_vacuum = INCREMENTAL;
                PRAGMA journal_mode = WAL;
                \(ConversationIndex.tables)
                PRAGMA user_version = \(format);
                """)
    }
}
