import Foundation
import GRDB
package import RoostChat
package import RoostCore
package import Synchronization

/// A node's database: one SQLite file for all partitions, `roost.db` in the data directory.
///
/// Writes go by one connection and are synced when they return; reads by a few read-only ones, and `knownMessage` by
/// one of its own, so that it never waits for a long read. In WAL mode none of them waits for another. A connection
/// serialises its callers on their own threads: there is no thread here.
package final class SQLiteStore: TableStore {
    package struct Options: Sendable {
        /// Connections for reads beside the writer's and that of `knownMessage`.
        package var readers = 2
        /// Page cache in KiB, for the writer and for each reader. More does not help: the kernel caches the file too,
        /// and SQLite walks its whole cache after many commits that split a page.
        package var writerCacheKiB = 2 << 10
        package var readerCacheKiB = 4 << 10
        /// Checkpoint once the write-ahead log has this many 4 KiB pages (8 MiB).
        package var checkpointPages = 2048
        /// Longest wait for another connection's lock, in seconds. Only opening and checkpoints take one.
        package var busySeconds = 5.0
        /// Conversations whose integer key is held in memory, about 100 bytes each.
        package var cachedKeys = 65_536
        /// Bound of the database file in pages of 4 KiB, above which commits throw `.full`; nil for none.
        package var maxPages: Int?
        /// Whether a page with a wrong checksum makes the database `.corrupt`, until `holdsOnlyCopy` says otherwise.
        /// Checksums are written either way.
        package var verifiesPages = true
        /// A snapshot's piece ends once it has this many bytes. The average is less than half of that.
        package var pieceBytes = 512 << 10
        /// Log rows that one step of the sweep looks at.
        package var sweptRows = 2_000
        /// Microseconds since 1970.
        package var wall: @Sendable () -> Int64 = { Int64(Date().timeIntervalSince1970 * 1e6) }
        package init() {}
    }

    /// Nil for an in-memory database.
    let directory: String?
    let writer: DatabaseQueue
    let lookups: LookupConnection
    let readers: ReaderPool
    let keys: ConversationKeys
    let threadTails = ThreadTails()
    /// Once set, every commit fails with this error. See `knownMessage`.
    let poison = Mutex<StoreError?>(nil)
    let wall: @Sendable () -> Int64
    let pieceBytes: Int
    let sweptRows: Int
    /// Rules broken on purpose, in simulations.
    package let planted = Mutex<PlantedFaults>([])
    let snapshots = Mutex(OpenSnapshots())
    /// Nil before the first commit and after a failed one.
    let logWriter = Mutex<LogWriter?>(nil)
    let distrusted: Distrusted
    /// See `holdsOnlyCopy`.
    let isOnlyCopy: Atomic<Bool>
    /// Partitions whose tables stay as they are until they are salvaged or replaced, because a write has met damage.
    let frozen: Mutex<Set<PartitionID>> = Mutex([])
    let lossList: LossList
    /// Nil for an in-memory database.
    let mark: CommitMark?
    /// Nil for an in-memory database.
    let pageCheck: PageCheck?
    /// The last slot that is committed: see `LogWriter`.
    let lastSlot: Mutex<UInt64>
    let givenBack = Atomic<UInt64>(0)
    /// Log rows rewritten or dropped and pages given back since `tidy` last emptied the write-ahead log.
    let untidy = Atomic(0)
    let searchIndex: SearchIndex
    /// The format that opening has migrated the database from, if it did.
    package let migratedFrom: String?
    private let isClosed = Atomic(false)
    private let condemnation = Mutex<String?>(nil)
    private let lookupFailed: @Sendable (StoreError) -> Void
    /// The writer's connection calls it without retaining it.
    let writeAheadLog: WriteAheadLog?
    private let lock: DirectoryLock?

    /// Opens the database in `directory`, creating both if needed. Throws `.failed` if another node has it open,
    /// `.corrupt` if it is not a database, and `.full` if the disk is full or read-only.
    ///
    /// `lookupFailed` is called if `knownMessage` fails for a reason other than damaged rows. Its caller cannot see the
    /// error, so the process should exit. Nothing more is written either way.
    package convenience init(
        directory: String, options: Options = Options(),
        lookupFailed: @escaping @Sendable (StoreError) -> Void = { _ in }
    ) throws(StoreError) {
        try self.init(
            directory: directory, lock: try DirectoryLock(directory: directory), options: options,
            lookupFailed: lookupFailed)
    }

    init(
        directory: String, lock: DirectoryLock, options: Options,
        lookupFailed: @escaping @Sendable (StoreError) -> Void
    ) throws(StoreError) {
        if let file = DataDirectory.forbiddenFile(in: directory) {
            throw .failed("\(file) is not writable: give the node's user the right to write it")
        }
        OptionalMetadata.complete()
        self.lock = lock
        self.directory = directory
        self.lookupFailed = lookupFailed
        (wall, pieceBytes, sweptRows) = (options.wall, options.pieceBytes, options.sweptRows)
        keys = ConversationKeys(capacity: options.cachedKeys)
        distrusted = Distrusted(directory: directory)
        let mark = CommitMark(directory: directory)
        self.mark = mark
        let check = PageCheck(directory: directory, verifies: options.verifiesPages)
        pageCheck = check
        isOnlyCopy = Atomic(!check.isOn)
        lossList = LossList(directory: directory)
        searchIndex = SearchIndex(directory: directory)
        let writeAheadLog = WriteAheadLog(checkpointPages: options.checkpointPages)
        self.writeAheadLog = writeAheadLog
        let path = directory + "/" + DataDirectory.database
        var formerFormat: String?
        let opened = try mappingErrors(directory: directory) {
            let writer = try Connections.openWriter(path: path, log: writeAheadLog, check: check, options: options)
            formerFormat = try Schema.prepare(writer)
            try Connections.assertDurable(writer)
            if !check.isOn { try writer.inDatabase(SQLiteStore.correctOwnRows) }
            let readers = try (0..<max(1, options.readers) + 1).map { _ in
                try Connections.openReader(path: path, check: check, options: options)
            }
            return (writer, readers, try writer.inDatabase { try LogWriter($0, marked: mark.read()?.slot).lastSlot })
        }
        migratedFrom = formerFormat
        writer = opened.0
        lookups = LookupConnection(opened.1[0], directory: directory)
        readers = ReaderPool(Array(opened.1.dropFirst()))
        lastSlot = Mutex(opened.2)
        try DirectoryLock.syncNames(directory)
    }

    /// A database in memory, on one connection, for simulations: nothing outlives it.
    package init(inMemory options: Options = Options()) throws(StoreError) {
        lock = nil
        writeAheadLog = nil
        directory = nil
        lookupFailed = { _ in }
        (wall, pieceBytes, sweptRows) = (options.wall, options.pieceBytes, options.sweptRows)
        keys = ConversationKeys(capacity: options.cachedKeys)
        let queue = try mappingErrors(directory: nil) {
            let queue = try DatabaseQueue(configuration: Connections.configuration(options))
            try Schema.prepare(queue)
            return queue
        }
        migratedFrom = nil
        writer = queue
        lookups = LookupConnection(queue, directory: nil)
        distrusted = Distrusted(directory: nil)
        mark = nil
        pageCheck = nil
        isOnlyCopy = Atomic(false)
        lossList = LossList(directory: nil)
        searchIndex = SearchIndex(directory: nil)
        lastSlot = Mutex(0)
        readers = ReaderPool([queue])
    }

    /// Closes all connections; waits for calls under way. Calls after it fail.
    package func close() throws(StoreError) {
        isClosed.store(true, ordering: .releasing)
        snapshots.withLock { $0 = OpenSnapshots() }
        try mappingErrors(directory: directory) {
            try readers.close()
            try lookups.close()
            // A connection cannot close while its statements are held.
            logWriter.withLock { $0 = nil }
            try writer.close()
            mark?.close()
            searchIndex.close()
        }
    }

    /// One read on a connection of the pool. Each statement in it sees the database as of its own start.
    func read<T>(_ body: (Database) throws -> T) throws(StoreError) -> T {
        try readers.use { connection throws(StoreError) in
            try mappingErrors(directory: directory, connection) { try connection.inDatabase(body) }
        }
    }

    /// One read in which all statements see the same state of the database.
    func readSnapshot<T>(_ body: (Database) throws -> T) throws(StoreError) -> T {
        try read { db in try db.transaction { try body(db) } }
    }

    package func condemn(_ reason: String) {
        poison.withLock { $0 = $0 ?? .corrupt(reason) }
        let isFirst = condemnation.withLock { former in
            defer { former = former ?? reason }
            return former == nil
        }
        if isFirst, let directory { DataDirectory.condemn(directory, reason: reason) }
    }

    package var bytesGivenBack: UInt64 { givenBack.load(ordering: .relaxed) }

    /// Why it is to be set aside, if it is.
    package var condemned: String? { condemnation.withLock { $0 } }

    func poisoned(by error: StoreError) {
        guard !isClosed.load(ordering: .acquiring) else { return }
        poison.withLock { $0 = $0 ?? error }
        lookupFailed(error)
    }
}
