import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore

/// Deletes or reduces the log rows that are no longer needed at or below a log's *base*, the index up to which the log
/// is compacted (docs/internals/decisions/0030-rows-below-the-base.md).
///
/// The sweep examines only the ranges of entries that the table `unswept` lists, so a message that stays costs it
/// nothing. Those ranges may overlap and may include needed entries, because `EntryFates` decides about each entry.
struct LogSweep {
    /// The most bytes of entries' bodies that one step reads.
    static let maxBytes = 2 << 20

    private let db: Database
    private let partition: PartitionID

    init(_ db: Database, _ partition: PartitionID) {
        self.db = db
        self.partition = partition
    }

    /// Adds a range of entries to `unswept`, so that they are examined once the base has passed them.
    func note(_ indexes: ClosedRange<UInt64>) throws {
        try db.run("INSERT OR IGNORE INTO unswept VALUES (?, ?, ?)", partition, indexes.lowerBound, indexes.upperBound)
    }

    /// Adds single entries to `unswept`. Their indexes must be ascending.
    func note(each indexes: [UInt64]) throws {
        for run in indexes.runs { try note(run) }
    }

    /// Adds the applied entries that produced `changes` to `unswept`, except the entries that became messages.
    func note(applied indexes: ClosedRange<UInt64>, with changes: [StateChange]) throws {
        var next = indexes.lowerBound
        for case .message(let row) in changes where row.target == 0 && row.index >= next {
            if row.index > next { try note(next...row.index - 1) }
            next = row.index + 1
        }
        if next <= indexes.upperBound { try note(next...indexes.upperBound) }
    }

    func isDue() throws -> Bool { try firstRange(through: end()) != nil }

    /// Sweeps about `rows` rows or `bytes` bytes of the log. If the tables turn out to be damaged, it throws, and
    /// leaves the current range unchanged.
    func step(rows: Int, bytes: Int, in log: LogWriter, planted: PlantedFaults) throws {
        let end = try end()
        var fates = EntryFates(db, partition)
        var left = (rows: rows, bytes: bytes)
        while left.rows > 0, left.bytes > 0, let range = try firstRange(through: end) {
            var reached = min(range.upperBound, end)
            var dead = [UInt64]()
            var remnants = [RaftEntry]()
            left.rows -= 1
            try LogRow.scanIndexed(range.lowerBound...reached, of: partition, db) { position, row in
                do {
                    switch try fates.fate(of: row, at: position) {
                    case .dead: dead.append(position.index)
                    case .remnant(let entry, _): remnants.append(entry)
                    case .whole: break
                    }
                } catch StoreError.damagedEntry {
                    // The damaged entry is skipped. The scrub (the periodic check of the database) finds it, and its
                    // repair adds it to `unswept` again.
                }
                left = (left.rows - 1, left.bytes - LogRow.bodyBytes(row))
                guard left.rows <= 0 || left.bytes <= 0 else { return true }
                reached = position.index
                return false
            }
            if planted.contains(.sweepsMessages), let last = dead.last, last < end { dead.append(last + 1) }
            for run in dead.runs { try log.drop(run, of: partition, db) }
            for entry in remnants { try log.rewrite(entry, of: partition, db) }
            try db.run(
                "DELETE FROM unswept WHERE partition = ? AND first = ? AND last = ?", partition, range.lowerBound,
                range.upperBound)
            if reached < range.upperBound { try note(reached + 1...range.upperBound) }
        }
    }

    /// Returns the last index that may be swept. That is the base, or 0 while the tables have not reached the base,
    /// because only the tables can say whether an entry is needed.
    private func end() throws -> UInt64 {
        let base = try db.base(of: partition)
        return try db.hasState(of: partition, at: base) ? base.index : 0
    }

    private func firstRange(through end: UInt64) throws -> ClosedRange<UInt64>? {
        let sql = "SELECT first, last FROM unswept WHERE partition = ? AND first <= ? AND first <= last ORDER BY first"
        return try db.rows(sql, partition, end).next().map { try $0.bits(0)...$0.bits(1) }
    }
}

extension [UInt64] {
    /// The numbers grouped into ranges of consecutive numbers.
    fileprivate var runs: [ClosedRange<UInt64>] {
        reduce(into: []) { runs, number in
            guard let last = runs.last, last.upperBound + 1 == number else { return runs.append(number...number) }
            runs[runs.count - 1] = last.lowerBound...number
        }
    }
}
