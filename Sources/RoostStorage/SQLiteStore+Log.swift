import GRDB
import NIOCore
import RoostConsensus
package import RoostModel
package import RoostProtocol

extension SQLiteStore {
    /// Stops before a damaged row or a gap. Throws `.damagedEntry` if that is the first row.
    package func entries(
        partition: PartitionID, from: UInt64, through: UInt64, maxBytes: Int
    ) throws(StoreError) -> [RaftEntry] {
        let from = max(1, from)
        guard from <= through else { return [] }
        return try read { db in
            let rows = try db.rows(
                "SELECT \(LogRow.columns) FROM log WHERE position BETWEEN ? AND ? ORDER BY position",
                LogPosition(partition, from), LogPosition(partition, through))
            var entries: [RaftEntry] = []
            var bytes = 0
            while let row = try rows.next() {
                let expected = LogPosition(partition, from + UInt64(entries.count))
                let entry: RaftEntry
                do throws(StoreError) {
                    guard try row.integer(0) == expected.rowID else { throw LogRow.missing(expected) }
                    entry = try LogRow.read(row, position: expected)
                } catch {
                    if entries.isEmpty { throw error }
                    break
                }
                bytes += entry.payload.readableBytes
                if bytes > maxBytes && !entries.isEmpty { break }
                entries.append(entry)
            }
            return entries
        }
    }
}
