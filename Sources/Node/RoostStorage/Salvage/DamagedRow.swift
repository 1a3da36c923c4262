import GRDB
internal import RoostChat
internal import RoostCore

/// A table row whose checksum does not match its columns.
struct DamagedRow: Sendable {
    let table: CheckedTable
    let stored: StoredRow
    /// The row as it was written, or nil if more than one bit has flipped, so that it cannot be corrected.
    let corrected: StoredRow?

    /// Returns up to `limit` damaged rows. It scans the tables in full, because a row with a damaged key may seem to
    /// belong to any partition, or to none.
    static func all(in tables: [CheckedTable], limit: Int, _ db: Database) throws -> [DamagedRow] {
        var found: [DamagedRow] = []
        for table in tables {
            let rows = try db.rows(table.select("1"))
            while found.count < limit, let row = try rows.next() {
                guard !row.isWhole(table) else { continue }
                let stored = StoredRow(row, of: table)
                found.append(DamagedRow(table: table, stored: stored, corrected: stored.corrected(in: table)))
            }
        }
        return found
    }

    /// Replaces the damaged rows with their corrections, and deletes the rows that cannot be corrected. Returns those
    /// of `rows` that were still in the database.
    @discardableResult
    static func remove(_ rows: [DamagedRow], _ db: Database) throws -> [DamagedRow] {
        // The indexes are rebuilt first, because SQLite refuses to delete a row that differs from its entry in an
        // index.
        for table in Set(rows.map(\.table.name)).sorted() {
            let sql = "SELECT name FROM pragma_index_list(?) WHERE origin != 'pk'"
            for index in try String.fetchAll(db, sql: sql, arguments: [table]) {
                try db.execute(sql: "REINDEX \(index)")
            }
        }
        let removed = try rows.filter { try $0.stored.delete(from: $0.table, db) }
        for row in removed { try row.corrected?.insert(into: row.table, db) }
        return removed
    }

    /// Returns the partition to which the row belongs, or nil if that cannot be told. The cluster has `count`
    /// partitions.
    func partition(among count: Int, _ db: Database) throws -> PartitionID? {
        let row = corrected ?? stored
        var number = row.integer(table == .conversationKeys ? 1 : 0)
        if table.isByConversation {
            number = try db.firstInteger("SELECT partition FROM conversation_keys WHERE key = ?", number)
        }
        return number.flatMap { UInt16(exactly: $0) }.flatMap { Int($0) < count ? PartitionID($0) : nil }
    }
}
