import GRDB
package import RoostChat
package import RoostCore
import Synchronization

/// Reads a log's *base*, the index up to which it is compacted, and sweeps the rows that are no longer needed up to
/// there.
extension SQLiteStore {
    package func base(of partition: PartitionID) throws(StoreError) -> RaftBase {
        try read { try $0.base(of: partition) }
    }

    package func needsSweep(_ partition: PartitionID) throws(StoreError) -> Bool {
        try readSnapshot { db in
            if let installer = try SnapshotInstaller(db, partition) { return try installer.needsClearing() }
            return try distrusted.reason(partition) == nil && LogSweep(db, partition).isDue()
        }
    }

    /// Does one step of deleting a partition's unneeded rows. The sweep stops while the partition's tables are damaged,
    /// because they cannot say which entries are still needed.
    /// - Parameter shares: how many partitions this commit sweeps. Together they do the work of one step.
    func sweep(_ partition: PartitionID, sharedBy shares: Int, in log: LogWriter, _ db: Database) throws {
        let rows = (sweptRows + shares - 1) / shares
        do {
            if let installer = try SnapshotInstaller(db, partition) {
                try installer.clear(rows: rows, in: log)
            } else if distrusted.reason(partition) == nil {
                try LogSweep(db, partition).step(
                    rows: rows, bytes: LogSweep.maxBytes / shares, in: log, planted: planted.withLock { $0 })
            }
        } catch StoreError.damagedState(_, let text) {
            distrusted.distrust(partition, because: text)
        }
    }
}

extension Database {
    /// Returns the base of a partition's log. Like Raft's term and vote, the base cannot be rebuilt from other data. It
    /// is read all the time, so a single flipped bit is corrected during the read.
    func base(of partition: PartitionID) throws -> RaftBase {
        guard let row = try rows(CheckedTable.bases.lookup, partition).next() else { return RaftBase() }
        if row.isWhole(.bases) { return try row.decoded(1) }
        guard let right = StoredRow(row, of: .bases).corrected(in: .bases), right.integer(0) == Int64(partition.value),
            let base: RaftBase = right.decoded(1)
        else { throw StoreError.corrupt("partition \(partition): the base of its log is damaged") }
        return base
    }

    /// Returns whether the partition's tables have applied all entries up to the base. If not, the log's rows up to
    /// there may be stale entries that Raft never committed.
    func hasState(of partition: PartitionID, at base: RaftBase) throws -> Bool {
        try base.index == 0 || StateReader(self, partition).applied().index >= base.index
    }
}
