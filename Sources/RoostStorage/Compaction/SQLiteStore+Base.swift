import GRDB
package import RoostChat
package import RoostCore
import Synchronization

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

    /// One step. Damaged tables cannot say what is dead, so they stop it.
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
    /// Like term and vote, it exists nowhere else. It is read all the time, so a flipped bit is corrected on the way.
    func base(of partition: PartitionID) throws -> RaftBase {
        guard let row = try rows(CheckedTable.bases.lookup, partition).next() else { return RaftBase() }
        if row.isWhole(.bases) { return try row.decoded(1) }
        guard let right = StoredRow(row, of: .bases).corrected(in: .bases), right.integer(0) == Int64(partition.value),
            let base: RaftBase = right.decoded(1)
        else { throw StoreError.corrupt("partition \(partition): the base of its log is damaged") }
        return base
    }

    /// Whether the tables have reached the base. If not, the log's rows up to there may be of an abandoned branch.
    func hasState(of partition: PartitionID, at base: RaftBase) throws -> Bool {
        try base.index == 0 || StateReader(self, partition).applied().index >= base.index
    }
}
