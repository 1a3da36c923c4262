import GRDB
internal import RoostChat
internal import RoostCore

/// Finds the damage in a partition's log, and repairs what can be repaired without another replica.
///
/// The table `log` holds the entries of all partitions, each in a *slot*, in the order of their arrival. The table
/// `log_index` maps an entry's *position* (its partition and index) to its slot.
struct LogInspection: Sendable {
    /// The log rows in which one bit has flipped, with the values that they were written with.
    private(set) var corrected: [(slot: Int64, row: StoredRow)] = []
    /// Intact entries that `log_index` does not lead to.
    private(set) var unlisted: [(slot: Int64, entry: RaftEntry)] = []
    /// The rows of `log_index` that lead to the slot of a different entry.
    private(set) var misleading: [(position: Int64, slot: Int64)] = []
    /// The indexes of the entries that are beyond repair, ascending.
    private(set) var lost: [UInt64] = []
    /// Whether the SQL index `log_configurations` must be rebuilt, because a damaged row may differ from its entry
    /// there.
    private var needsReindex: Bool = false

    var repairs: Int { corrected.count + max(unlisted.count, misleading.count) }

    /// Checks only the newest rows, which `log_index` does not cover yet. The log's writer reads those rows when it
    /// opens, so they must be correct by then.
    init(ofTail db: Database) throws {
        let rows = try LogRow.unindexed(db)
        while let row = try rows.next() { _ = check(row, slot: try row.integer(LogRow.columnCount)) }
    }

    /// Checks the whole log of a partition.
    /// - Parameter limit: the most missing entries that are searched for.
    init(_ partition: PartitionID, base: UInt64, applied: UInt64, limit: Int, _ db: Database) throws {
        var present: Set<UInt64> = []
        var needed = Set(try Self.missingForTables(partition, limit: limit, db))
        let tail = try LogRow.unindexed(db)
        while let row = try tail.next() {
            if let position = check(row, slot: try row.integer(LogRow.columnCount)) {
                if position.partition == partition { present.insert(position.index) }
            } else if let claimed = try? LogPosition(rowID: row.integer(0)), claimed.partition == partition {
                needed.insert(claimed.index)
            }
        }
        let rows = try db.rows(Self.selectListed, LogPosition(partition, 0), LogPosition(partition, .max))
        while let row = try rows.next() {
            let listed = LogPosition(rowID: try row.integer(LogRow.columnCount))
            let slot = (try? row.integer(LogRow.columnCount + 1)) ?? 0
            switch check(row, slot: slot) {
            case listed: if listed.index > base { present.insert(listed.index) }
            case nil: if needed.count < limit { needed.insert(listed.index) }
            default: misleading.append((listed.rowID, slot))
            }
        }
        let last = max(base, applied, present.max() ?? 0)
        needed.formUnion((base + 1..<last + 1).lazy.filter { !present.contains($0) }.prefix(limit))
        needed.subtract(present)
        try search(for: needed.union(misleading.map { LogPosition(rowID: $0.position).index }), of: partition, db)
        lost = needed.subtracting(unlisted.map(\.entry.index)).sorted()
        if !lost.isEmpty { needsReindex = true }
    }

    /// Checks a log row, and records its correction if one bit has flipped. Returns the row's true position, or nil if
    /// the row is beyond repair.
    private mutating func check(_ row: Row, slot: Int64) -> LogPosition? {
        if let claimed = try? LogPosition(rowID: row.integer(0)), claimed.rowID >= 0,
            (try? LogRow.read(row, position: claimed)) != nil
        {
            return claimed
        }
        let stored = StoredRow(ofLog: row)
        guard let right = stored.correctedInLog(), let position = right.integer(0) else { return nil }
        if !corrected.contains(where: { $0.slot == slot }) { corrected.append((slot, right)) }
        if position != stored.integer(0) || right.integer(2) != stored.integer(2) { needsReindex = true }
        return LogPosition(rowID: position)
    }

    /// Searches the whole table `log` for intact entries with these indexes, without using `log_index`.
    private mutating func search(for indexes: Set<UInt64>, of partition: PartitionID, _ db: Database) throws {
        guard !indexes.isEmpty else { return }
        let rows = try db.rows(
            "SELECT \(LogRow.columns), l.slot FROM log l WHERE l.position BETWEEN ? AND ?", LogPosition(partition, 0),
            LogPosition(partition, .max))
        while let row = try rows.next() {
            guard let position = try? LogPosition(rowID: row.integer(0)), indexes.contains(position.index),
                let entry = try? LogRow.read(row, position: position)
            else { continue }
            unlisted.append((try row.integer(LogRow.columnCount), entry))
            if entry.kind == .configuration { needsReindex = true }
        }
    }

    /// Returns the indexes of the entries that the tables point to, but that `log_index` lacks.
    private static func missingForTables(_ partition: PartitionID, limit: Int, _ db: Database) throws -> [UInt64] {
        var missing = try keptEntriesMissing(partition, db).map(\.index)
        let rows = try db.rows(
            CheckedTable.messages.select(
                """
                \(CheckedTable.messages.isOfPartition)
                AND NOT EXISTS (SELECT 1 FROM log_index WHERE position = ?2 + t.idx)
                """), partition, LogPosition(partition, 0))
        while missing.count < limit, let row = try rows.next() {
            if row.isWhole(.messages) { missing.append(try row.bits(2)) }
        }
        return missing
    }

    /// Returns the rows of features' tables that need a log entry which `log_index` lacks, each with that entry's
    /// index.
    static func keptEntriesMissing(_ partition: PartitionID, _ db: Database) throws
        -> [(row: any EntryKeepingRow, index: UInt64)]
    {
        var found: [(row: any EntryKeepingRow, index: UInt64)] = []
        for kind in Features.rows.compactMap({ $0 as? any EntryKeepingRow.Type }) {
            let rows = try db.rows(kind.table.select("partition = ?"), partition)
            while let row = try rows.next() {
                guard row.isWhole(kind.table) else { continue }
                let keeper = try kind.init(columns: row)
                guard let index = keeper.keptEntry,
                    try db.firstInteger("SELECT 1 FROM log_index WHERE position = ?", LogPosition(partition, index))
                        == nil
                else { continue }
                found.append((keeper, index))
            }
        }
        return found
    }

    // MARK: Writing

    func writeCorrections(_ db: Database) throws {
        if needsReindex { try db.execute(sql: "REINDEX log_configurations") }
        for (slot, row) in corrected { try row.overwriteLog(at: slot, db) }
    }

    /// Repairs `log_index`, so that it leads to the entries that were found without it. The plus signs in the SQL make
    /// SQLite scan whole tables, because a search by key cannot find a row whose key is damaged.
    func relist(in log: LogWriter, of partition: PartitionID, at time: Int64, _ db: Database) throws {
        for (position, slot) in misleading {
            try db.run("DELETE FROM log_index WHERE +position = ? AND slot = ?", position, slot)
        }
        for (slot, entry) in unlisted {
            let position = LogPosition(partition, entry.index)
            try db.run("DELETE FROM log WHERE +slot = ? AND position = ?", slot, position)
            try db.run("DELETE FROM log_index WHERE slot = ? OR +position = ?", slot, position)
            try log.insert([entry], into: partition, at: time)
        }
    }

    private static let selectListed: String = """
        SELECT \(LogRow.columns), x.position, x.slot FROM log_index x LEFT JOIN log l ON l.slot = x.slot
        WHERE +x.position BETWEEN ? AND ?
        """
}
