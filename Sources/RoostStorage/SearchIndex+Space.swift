import GRDB
internal import RoostChat
internal import RoostCore
import Synchronization

/// Deleting rows makes an FTS5 table larger: it records each deletion, and drops the words only when it merges its
/// segments. New rows cause such merges, but deletions alone may never do.
extension SearchIndex {
    /// `deleted`: rows since the table was last merged. `allowed`: how many may go before that is considered again.
    static let wasteTable = """
        CREATE TABLE IF NOT EXISTS waste (
            partition INTEGER PRIMARY KEY, deleted INTEGER NOT NULL, allowed INTEGER NOT NULL DEFAULT 0,
            is_merging INTEGER NOT NULL DEFAULT 0);
        """
    /// Searches wait while a file is rewritten, so only one with at most 128 MiB of content is.
    private static let maxRewrittenPages = 32_768

    static func count(deleted rows: Int, in partition: PartitionID, _ db: Database) throws {
        try db.run(
            "INSERT INTO waste (partition, deleted) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET deleted = deleted + ?2",
            partition, rows)
    }

    /// Takes one step of about `pages`, and returns whether there may be more to do.
    func tidy(_ partition: PartitionID, pages: Int) throws(StoreError) -> Bool {
        guard directory != nil else { return false }
        return try use { db in
            if try Self.merge(partition, pages: pages, db) || shrink(pages: pages, db) {
                isLogLong.store(true, ordering: .relaxed)
                return true
            }
            if isLogLong.exchange(false, ordering: .relaxed) { try db.execute(sql: "PRAGMA wal_checkpoint(TRUNCATE)") }
            return false
        }
    }

    /// Merges a table into one segment once it has lost a quarter as many rows as it has left.
    private static func merge(_ partition: PartitionID, pages: Int, _ db: Database) throws -> Bool {
        let table = Self.table(partition)
        let select = "SELECT deleted, is_merging FROM waste WHERE partition = ? AND deleted > allowed"
        let waste = try db.rows(select, partition).next().map { (try $0.integer(0), try $0.integer(1) != 0) }
        guard let (deleted, isMerging) = waste, try exists(table, db) else { return false }
        return try Transaction(db, writing: true).run(in: db) {
            if !isMerging {
                let left =
                    try db.firstInteger("SELECT count(*) FROM (SELECT 1 FROM \(table) LIMIT ?)", 8 * deleted) ?? 0
                let isDue = left <= 4 * deleted
                try db.run(
                    "UPDATE waste SET allowed = ?, is_merging = ? WHERE partition = ?", isDue ? 0 : left / 4,
                    isDue ? 1 : 0, partition)
                guard isDue else { return false }
            }
            // A negative number begins a merge of all segments, and a positive one continues it. One that finds nothing
            // to do changes fewer than two rows: https://sqlite.org/fts5.html#the_merge_command
            let before = db.totalChangesCount
            try db.run("INSERT INTO \(table) (\(table), rank) VALUES ('merge', ?)", isMerging ? pages : -pages)
            if db.totalChangesCount - before < 2 { try db.run("DELETE FROM waste WHERE partition = ?", partition) }
            return true
        }
    }

    /// Leaves up to an eighth of the file free, which later merges need.
    private func shrink(pages: Int, _ db: Database) throws -> Bool {
        let (free, all) = (try db.pragma("freelist_count"), try db.pragma("page_count"))
        guard free >= max(SQLiteStore.worthTidying, all / 8) else { return false }
        if try db.pragma("auto_vacuum") != 0 { return try db.giveBack(pages: 8 * pages) > 0 }
        // A file of version 1.0 can shrink only after it has been rewritten.
        guard all - free <= Self.maxRewrittenPages, mayRewrite.exchange(false, ordering: .relaxed) else { return false }
        try db.execute(sql: "PRAGMA auto_vacuum = INCREMENTAL; VACUUM")
        return true
    }
}
