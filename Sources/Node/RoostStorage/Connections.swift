import Foundation
import GRDB
import GRDBSQLite
internal import RoostChat
import Synchronization

/// How connections to a database file are opened.
enum Connections {
    static func configuration(_ options: SQLiteStore.Options) -> Configuration {
        var configuration = Configuration()
        configuration.foreignKeysEnabled = false
        configuration.busyMode = .timeout(options.busySeconds)
        return configuration
    }

    private static func open(_ path: String, readonly: Bool, _ check: PageCheck, _ options: SQLiteStore.Options) throws
        -> DatabaseQueue
    {
        var configuration = configuration(options)
        configuration.readonly = readonly
        // GRDB's check is slow and traps. If a rollback fails, the writer's next BEGIN throws instead.
        configuration.allowsUnsafeTransactions = !readonly
        configuration.prepareDatabase { try CheckedFile.install(in: $0, check: check) }
        return try DatabaseQueue(path: path, configuration: configuration)
    }

    static func openWriter(path: String, log: WriteAheadLog, check: PageCheck, options: SQLiteStore.Options) throws
        -> DatabaseQueue
    {
        let writer = try open(path, readonly: false, check, options)
        try writer.inDatabase { db in
            // GRDB's callback serves its observers, and there are none.
            sqlite3_commit_hook(db.sqliteConnection, nil, nil)
            // Only takes effect in an empty database.
            try db.execute(sql: "PRAGMA auto_vacuum = INCREMENTAL")
            guard try String.fetchOne(db, sql: "PRAGMA journal_mode = WAL") == "wal" else {
                throw StoreError.failed("\(path): no write-ahead log on this file system")
            }
            try db.execute(
                sql: """
                    PRAGMA cache_size = -\(options.writerCacheKiB);
                    PRAGMA secure_delete = ON;
                    PRAGMA journal_size_limit = \(64 << 20);
                    """)
            try log.begin(db)
            // If the database is already larger, SQLite uses its current size as the limit.
            if let pages = options.maxPages { try db.execute(sql: "PRAGMA max_page_count = \(pages)") }
        }
        return writer
    }

    static func openReader(path: String, check: PageCheck, options: SQLiteStore.Options) throws -> DatabaseQueue {
        let reader = try open(path, readonly: true, check, options)
        try reader.inDatabase { try $0.execute(sql: "PRAGMA cache_size = -\(options.readerCacheKiB)") }
        return reader
    }

    /// A commit returns only when it is synced. Set last and read back: in WAL mode anything less than FULL syncs only
    /// at checkpoints, and a library that opens connections may choose that.
    static func assertDurable(_ writer: DatabaseQueue) throws {
        try writer.inDatabase { db in
            try db.execute(sql: "PRAGMA synchronous = FULL")
            let full: Int64 = 2
            guard try Int64.fetchOne(db, sql: "PRAGMA synchronous") == full else {
                throw StoreError.failed("the database does not sync its commits")
            }
        }
    }
}

/// Read connections. A caller gets the least busy one.
final class ReaderPool: Sendable {
    private let connections: [DatabaseQueue]
    private let users: Mutex<[Int]>

    init(_ connections: [DatabaseQueue]) {
        self.connections = connections
        users = Mutex([Int](repeating: 0, count: connections.count))
    }

    func use<T>(_ body: (DatabaseQueue) throws(StoreError) -> T) throws(StoreError) -> T {
        let chosen = users.withLock { users in
            let chosen = users.indices.min { users[$0] < users[$1] } ?? 0
            users[chosen] += 1
            return chosen
        }
        defer { users.withLock { $0[chosen] -= 1 } }
        return try body(connections[chosen])
    }

    func close() throws {
        for connection in connections { try connection.close() }
    }
}
