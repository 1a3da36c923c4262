import GRDB
import NIOCore
package import RoostChat
package import RoostCore

extension SQLiteStore {
    /// Stops before a damaged row or a gap. Throws `.damagedEntry` if that is the first row.
    package func entries(
        partition: PartitionID, from: UInt64, through: UInt64, maxBytes: Int
    ) throws(StoreError) -> [RaftEntry] {
        let from = max(1, from)
        guard from <= through else { return [] }
        return try readSnapshot { db in
            guard try from > db.base(of: partition).index else { return [] }
            return try LogRow.entries(from...through, of: partition, base: 0, maxBytes: maxBytes, db).entries
        }
    }

    package func entry(partition: PartitionID, index: UInt64) throws(StoreError) -> RaftEntry? {
        try readSnapshot { db in
            let base = try db.base(of: partition)
            guard try index > base.index || db.hasState(of: partition, at: base) else { return nil }
            return try LogRow.entries(index...index, of: partition, base: base.index, maxBytes: .max, db).entries.first
        }
    }

    package func syncedAt(partition: PartitionID, index: UInt64) throws(StoreError) -> Int64? {
        try readSnapshot { db in
            var time: Int64?
            try LogRow.scan(index...index, of: partition, db) { _, row in
                time = try? row.integer(LogRow.columnCount + 1)
                return false
            }
            return time
        }
    }
}

extension LogRow {
    /// The first rows in a range, and whether they are all. Gaps are in order up to `base`. It stops before another
    /// gap or a damaged row, and throws `.damagedEntry` if that comes first.
    static func entries(
        _ indexes: ClosedRange<UInt64>, of partition: PartitionID, base: UInt64, limit: Int = .max, maxBytes: Int,
        _ db: Database
    ) throws -> (entries: [RaftEntry], areAll: Bool) {
        var entries: [RaftEntry] = []
        var bytes = 0
        var isStopped = false
        try scan(indexes, of: partition, db) { position, row in
            isStopped = true
            let expected = max(base + 1, entries.last.map { $0.index + 1 } ?? indexes.lowerBound)
            let entry: RaftEntry
            do throws(StoreError) {
                guard position.index <= expected else { throw missing(LogPosition(partition, expected)) }
                entry = try read(row, position: position)
            } catch {
                if entries.isEmpty { throw error }
                return false
            }
            bytes += entry.payload.readableBytes
            if entries.count == limit || bytes > maxBytes && !entries.isEmpty { return false }
            entries.append(entry)
            isStopped = false
            return true
        }
        return (entries, !isStopped)
    }
}
