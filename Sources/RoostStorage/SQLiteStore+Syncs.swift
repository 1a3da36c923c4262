import GRDB
package import RoostModel
import RoostProtocol

/// Records when entries were synced, to the second. `syncs` gets one row per partition for each second in which its log
/// grows.
struct SyncTimes: Sendable {
    /// What one row covers, microseconds.
    private static let grain: Int64 = 1_000_000

    /// Microseconds since 1970.
    var now: Int64 = 0
    /// When this process last wrote a row for each partition.
    private var begun: [PartitionID: Int64] = [:]

    mutating func write(_ write: PartitionWrite, _ db: Database) throws {
        let partition = write.partition
        if let first = write.truncateFrom {
            try db.run(
                "DELETE FROM syncs WHERE position BETWEEN ? AND ?", LogPosition(partition, first),
                LogPosition(partition, .max))
            begun[partition] = nil
        }
        guard let first = write.entries.first else { return }
        // A clock that was set back begins a row, too.
        if let last = begun[partition], abs(now - last) < Self.grain { return }
        try db.run(
            "INSERT OR REPLACE INTO syncs (position, at) VALUES (?, ?)", LogPosition(partition, first.index), now)
        begun[partition] = now
    }
}

extension SQLiteStore {
    package func syncedAt(partition: PartitionID, index: UInt64) throws(StoreError) -> Int64? {
        try read { db in
            return try db.firstInteger(
                "SELECT at FROM syncs WHERE position BETWEEN ? AND ? ORDER BY position DESC LIMIT 1",
                LogPosition(partition, 1), LogPosition(partition, index))
        }
    }
}
