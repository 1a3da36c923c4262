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
            var entries: [RaftEntry] = []
            var bytes = 0
            try LogRow.scan(from...through, of: partition, db) { position, row in
                let expected = LogPosition(partition, from + UInt64(entries.count))
                let entry: RaftEntry
                do throws(StoreError) {
                    guard position == expected else { throw LogRow.missing(expected) }
                    entry = try LogRow.read(row, position: expected)
                } catch {
                    if entries.isEmpty { throw error }
                    return false
                }
                bytes += entry.payload.readableBytes
                if bytes > maxBytes && !entries.isEmpty { return false }
                entries.append(entry)
                return true
            }
            return entries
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
