import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore

/// Drops the dead rows at or below a log's base
/// ([0030](../../../docs/internals/decisions/0030-rows-below-the-base.md)).
///
/// It looks only at the ranges in `unswept`, so a message that stays costs it nothing. They may say too much and may
/// overlap, because `EntryFates` decides.
struct LogSweep {
    /// Bodies that one step reads.
    static let maxBytes = 2 << 20

    private let db: Database
    private let partition: PartitionID

    init(_ db: Database, _ partition: PartitionID) {
        self.db = db
        self.partition = partition
    }

    /// Has these entries looked at once the base has passed them.
    func note(_ indexes: ClosedRange<UInt64>) throws {
        try db.run("INSERT OR IGNORE INTO unswept VALUES (?, ?, ?)", partition, indexes.lowerBound, indexes.upperBound)
    }

    /// - Parameter indexes: ascending.
    func note(each indexes: [UInt64]) throws {
        for run in indexes.runs { try note(run) }
    }

    /// Notes the entries that `changes` come from, except those that became messages.
    func note(applied indexes: ClosedRange<UInt64>, with changes: [StateChange]) throws {
        var next = indexes.lowerBound
        for case .message(let row) in changes where row.target == 0 && row.index >= next {
            if row.index > next { try note(next...row.index - 1) }
            next = row.index + 1
        }
        if next <= indexes.upperBound { try note(next...indexes.upperBound) }
    }

    func isDue() throws -> Bool { try firstRange(through: end()) != nil }

    /// Changes nothing in a range whose tables turn out to be damaged.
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
                    // The scrub finds it, and its repair notes it again.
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

    /// The tables must know what became of an entry.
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
    /// Consecutive numbers as ranges.
    fileprivate var runs: [ClosedRange<UInt64>] {
        reduce(into: []) { runs, number in
            guard let last = runs.last, last.upperBound + 1 == number else { return runs.append(number...number) }
            runs[runs.count - 1] = last.lowerBound...number
        }
    }
}
