import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore

/// Writes `log`, `log_index` and `commits`.
///
/// Entries of all partitions go to the end of `log`, so that most commits change one page. They enter `log_index` later,
/// many at a time. Readers rely on three rules:
///
/// 1. Applied entries are indexed.
/// 2. Rows up to the slot in `commits` are indexed. The rows after it are the *tail*.
/// 3. A partition's unindexed rows continue its indexed ones or its base, in order and without a gap.
///
/// After a failed transaction, discard the writer and make a new one.
///
/// The layout has a price: a partition's entries are scattered, so filling a replica may read one page per entry. But a
/// log that was sorted by partition would write a page for each partition in a commit. With one row per commit, a
/// flipped bit would destroy many entries. A staging table would write every body twice, and separate log files could
/// not share a transaction with the tables.
final class LogWriter: @unchecked Sendable {
    // @unchecked: it is used only with `SQLiteStore.logWriter` locked.
    private struct Unindexed {
        var rows: [(position: Int64, slot: UInt64)] = []
        /// The position that would continue the log; nil if it is not known.
        var next: Int64?
    }

    /// Readers of unindexed entries scan the tail, so it is kept short.
    private static let maxTailRows: UInt64 = 4_096
    private static let maxTailBytes = 4 << 20
    /// How far after its predecessor a row is looked for, before the whole log is searched.
    private static let nearbySlots = 65_536

    /// Rises with every commit, and is what `CommitMark` records.
    private(set) var lastSlot: UInt64
    private var committedSlot: UInt64
    private var tailStart: UInt64
    private var tailBytes = 0
    /// How many rows `drop` has deleted.
    private(set) var dropped = 0
    /// Whether this transaction must leave the tail empty.
    private var endsTail = true
    private var unindexed: [PartitionID: Unindexed] = [:]
    /// Positions removed in this transaction whose rows were not all found.
    private var orphaned: [ClosedRange<Int64>] = []

    /// Every commit runs these, so they are not looked up in GRDB's cache each time.
    let transaction: Transaction
    private var logRows: BulkInsert
    private var indexRows: BulkInsert

    /// - Parameter marked: the slot in `roost.mark`, used if the row of `commits` is damaged.
    init(_ db: Database, marked: UInt64?) throws {
        transaction = try Transaction(db, writing: true)
        logRows = try BulkInsert(db, .init(into: "log", columns: 7))
        indexRows = try BulkInsert(db, .init(into: "log_index", columns: 2))
        let start = try LogRow.tailStart(db)
        let newest = try db.firstInteger("SELECT max(slot) FROM log") ?? 0
        tailStart = start ?? 0
        lastSlot = max(UInt64(clamping: newest), start ?? marked ?? 0)
        committedSlot = lastSlot
        let rows = try LogRow.unindexed(db)
        while let row = try rows.next() { try recover(row, db) }
    }

    /// A damaged row can be repaired only if its position is credible. Otherwise any partition may have lost an entry.
    private func recover(_ row: Row, _ db: Database) throws {
        func isIndexed(_ position: Int64) throws -> Bool {
            try db.firstInteger("SELECT 1 FROM log_index WHERE position = ?", position) != nil
        }
        func followsBase(_ position: LogPosition) throws -> Bool {
            try position.index > 1 && db.base(of: position.partition).index == position.index - 1
        }
        let position = LogPosition(rowID: (try? row.integer(0)) ?? 0)
        let isTaken = try isIndexed(position.rowID)
        if (try? LogRow.read(row, position: position)) == nil {
            let before = position.rowID &- 1
            let last = unindexed[position.partition]?.rows.last?.position
            guard !isTaken, try last.map({ $0 == before }) ?? (isIndexed(before) || followsBase(position)) else {
                throw StoreError.corrupt("a recent log row is damaged, and its partition and index are unknown")
            }
        }
        guard !isTaken else { return }
        let slot = try row.bits(LogRow.columnCount)
        unindexed[position.partition, default: Unindexed()].rows.append((position.rowID, slot))
    }

    /// - Parameter time: microseconds since 1970.
    func append(_ entries: [RaftEntry], to partition: PartitionID, at time: Int64) throws {
        guard !entries.isEmpty else { return }
        func append(to log: inout Unindexed) throws {
            try logRows.insert(count: entries.count) { place, row in
                let entry: RaftEntry = entries[place]
                guard entry.index > 0 && entry.index <= LogPosition.maxIndex else {
                    throw StoreError.internalError("partition \(partition): no row for index \(entry.index)")
                }
                let position = LogPosition(partition, entry.index).rowID
                // Keeps rule 3. It also lets the index refuse a position that is taken.
                if position != log.next { endsTail = true }
                lastSlot += 1
                tailBytes += entry.payload.readableBytes
                log.rows.append((position, lastSlot))
                log.next = position &+ 1
                try row.bind(bits: lastSlot)
                try row.bind(position)
                try row.bind(bits: entry.term)
                try row.bind(Int64(entry.kind.rawValue))
                try row.bind(Int64(EntryChecksum.of(entry, partition: partition)))
                try row.bind(time)
                try row.bind(entry.payload)
            }
        }
        try append(to: &unindexed[partition, default: Unindexed()])
    }

    /// Call before the partition's entries are recorded as applied.
    func index(_ partition: PartitionID) throws {
        guard let rows = unindexed[partition]?.rows, !rows.isEmpty else { return }
        unindexed[partition]?.rows = []
        try indexRows.insert(count: rows.count) { place, row in
            try row.bind(rows[place].position)
            try row.bind(bits: rows[place].slot)
        }
    }

    /// Rewrites an indexed entry whose row was just read intact. The row moves to the end of the table, where stripped
    /// rows lie densely: SQLite frees pages when rows are deleted, but not when they shrink.
    func rewrite(_ entry: RaftEntry, of partition: PartitionID, _ db: Database) throws {
        let position = LogPosition(partition, entry.index)
        lastSlot += 1
        try db.run(
            "UPDATE log SET slot = ?, crc = ?, body = ? WHERE slot = (SELECT slot FROM log_index WHERE position = ?)",
            lastSlot, Int64(EntryChecksum.of(entry, partition: partition)), entry.payload, position)
        try db.run("UPDATE log_index SET slot = ? WHERE position = ?", lastSlot, position)
    }

    /// Writes an entry in the place of a row that may be damaged or missing.
    func replace(_ entry: RaftEntry, of partition: PartitionID, at time: Int64, _ db: Database) throws {
        try indexAll()
        try remove(entry.index...entry.index, of: partition, db)
        try insert([entry], into: partition, at: time)
    }

    /// Writes entries at free positions anywhere in the log.
    func insert(_ entries: [RaftEntry], into partition: PartitionID, at time: Int64) throws {
        try append(entries, to: partition, at: time)
        try index(partition)
        unindexed[partition] = nil
    }

    /// Removes the entries from `index` on.
    func truncate(_ partition: PartitionID, from index: UInt64, _ db: Database) throws {
        try indexAll()
        let base = try db.base(of: partition).index
        if index <= base { try drop(index...base, of: partition, db) }
        let (first, last) = (max(base + 1, index), try LogRow.lastIndexed(partition, db))
        if first <= last { try remove(first...last, of: partition, db) }
    }

    /// Deletes the indexed rows that there are in a range, and returns how many.
    @discardableResult
    func drop(_ indexes: ClosedRange<UInt64>, of partition: PartitionID, _ db: Database) throws -> Int {
        endsTail = true
        let (first, last) = (LogPosition(partition, indexes.lowerBound), LogPosition(partition, indexes.upperBound))
        // A damaged index may point to the row of another entry, which must stay.
        try db.run(
            """
            DELETE FROM log WHERE slot IN (SELECT slot FROM log_index WHERE position BETWEEN ?1 AND ?2)
            AND (position BETWEEN ?1 AND ?2
                OR slot IS NOT (SELECT x.slot FROM log_index x WHERE x.position = log.position))
            """, first, last)
        let count = db.changesCount
        dropped += count
        // Configurations are also found without `log_index`.
        try db.run("DELETE FROM log WHERE kind = 2 AND position BETWEEN ? AND ?", first, last)
        try db.run("DELETE FROM log_index WHERE position BETWEEN ? AND ?", first, last)
        return count
    }

    /// All rows must be indexed. A row that a damaged index has lost is deleted too, or its text could never be erased.
    private func remove(_ indexes: ClosedRange<UInt64>, of partition: PartitionID, _ db: Database) throws {
        unindexed[partition] = nil
        let lost = indexes.count - (try drop(indexes, of: partition, db))
        guard lost > 0 else { return }
        let (first, last) = (LogPosition(partition, indexes.lowerBound), LogPosition(partition, indexes.upperBound))
        let previous = try db.firstInteger("SELECT slot FROM log_index WHERE position = ?", first.rowID - 1) ?? 0
        try db.run(
            "DELETE FROM log WHERE slot BETWEEN ?1 AND ?1 + ?2 AND position BETWEEN ?3 AND ?4", previous,
            Self.nearbySlots, first, last)
        if db.changesCount < lost { orphaned.append(first.rowID...last.rowID) }
    }

    /// Reads the whole log, so it runs only after damage, and once for all repairs of a transaction.
    private func deleteOrphans(_ db: Database) throws {
        guard let first = orphaned.map(\.lowerBound).min(), let last = orphaned.map(\.upperBound).max() else { return }
        try indexAll()
        let rows = try db.rows(
            """
            SELECT l.position, l.slot FROM log l LEFT JOIN log_index x ON x.position = l.position
            WHERE l.position BETWEEN ? AND ? AND x.slot IS NOT l.slot
            """, first, last)
        var slots: [Int64] = []
        while let row = try rows.next() {
            guard let position = try? row.integer(0), orphaned.contains(where: { $0 ~= position }) else { continue }
            slots.append(try row.integer(1))
        }
        for slot in slots { try db.run("DELETE FROM log WHERE slot = ?", slot) }
        orphaned = []
    }

    /// Call at the end of each transaction.
    func finish(_ db: Database) throws {
        try deleteOrphans(db)
        // A commit without entries, such as a vote, uses up a slot so that its loss can be noticed too.
        if lastSlot == committedSlot {
            lastSlot += 1
            endsTail = true
        }
        committedSlot = lastSlot
        guard endsTail || lastSlot - tailStart >= Self.maxTailRows || tailBytes >= Self.maxTailBytes else { return }
        try indexAll()
        try db.insert(.commits, 1, lastSlot)
        (tailStart, tailBytes, endsTail) = (lastSlot, 0, false)
    }

    private func indexAll() throws {
        for partition in unindexed.compactMap({ $1.rows.isEmpty ? nil : $0 }).sorted() { try index(partition) }
    }
}
