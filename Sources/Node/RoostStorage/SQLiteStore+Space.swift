import GRDB
package import RoostChat
internal import RoostCore
import Synchronization

/// Erases deleted rows from the database's files, and returns their space to the file system.
extension SQLiteStore {
    /// The fewest rewritten rows or free pages that justify the disk sync which shrinking the files costs.
    static let worthTidying = 64
    private static let pagesAStep = 256

    package func checkpoint() throws(StoreError) {
        guard let writeAheadLog, writeAheadLog.needsCheckpoint else { return }
        _ = try checkpointing { try writeAheadLog.checkpoint($0) }
    }

    package func tidy() throws(StoreError) -> Bool {
        let hasSnapshots = expireSnapshots()
        return try shrink() || hasSnapshots
    }

    private func shrink() throws(StoreError) -> Bool {
        guard let writeAheadLog else { return false }
        let free = try readSnapshot { try $0.pragma("freelist_count") }
        if free >= Self.worthTidying {
            var pages = 0
            try writeTransaction { db, _ in
                pages = try db.giveBack(pages: Self.pagesAStep)
                return []
            }
            count(rewritten: 0, givenBack: pages)
            if pages > 0 { return true }
        }
        guard untidy.load(ordering: .relaxed) >= Self.worthTidying else { return false }
        // `roost.db` shrinks only at a checkpoint of the write-ahead log, and an idle node has no other reason to make
        // a checkpoint.
        let isDone = try checkpointing { try writeAheadLog.shrink($0) }
        if isDone { untidy.store(0, ordering: .relaxed) }
        return !isDone
    }

    package func wipe() throws(StoreError) -> Bool {
        guard let writeAheadLog else { return false }
        if writeAheadLog.needsRestart, try !beginWipe() { return true }
        return try checkpointing { try writeAheadLog.wipe($0) }
    }

    package func beginWipe() throws(StoreError) -> Bool {
        guard let writeAheadLog else { return true }
        let isMoved = try checkpointing { try writeAheadLog.prepareRestart($0) }
        guard isMoved else { return false }
        // SQLite restarts the write-ahead log only with the next commit. An idle node commits nothing, so this empty
        // transaction forces the restart.
        try writeTransaction { _, _ in [] }
        return true
    }

    private func checkpointing(_ body: (Database) throws -> Bool) throws(StoreError) -> Bool {
        if let error = poison.withLock({ $0 }) { throw error }
        do throws(StoreError) {
            return try mappingErrors(directory: directory, writer) { try writer.inDatabase(body) }
        } catch {
            if !error.isFull { poison.withLock { $0 = $0 ?? error } }
            throw error
        }
    }

    func count(rewritten rows: Int, givenBack pages: Int) {
        untidy.wrappingAdd(rows + pages, ordering: .relaxed)
        givenBack.wrappingAdd(UInt64(pages * PageChecksum.pageBytes), ordering: .relaxed)
    }
}

extension Database {
    func pragma(_ name: String) throws -> Int { try Int.fetchOne(self, sql: "PRAGMA \(name)") ?? 0 }

    /// Cuts up to `pages` free pages off the end of the database, and returns how many it has cut off.
    func giveBack(pages: Int) throws -> Int {
        guard try firstInteger("PRAGMA freelist_count") != 0 else { return 0 }
        let before = try pragma("page_count")
        try execute(sql: "PRAGMA incremental_vacuum(\(pages))")
        return max(0, before - (try pragma("page_count")))
    }
}
