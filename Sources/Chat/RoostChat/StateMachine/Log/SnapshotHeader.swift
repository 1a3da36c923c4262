package import NIOCore
package import RoostCore

/// Describes a snapshot: a partition's tables as of one log entry, and the log rows that they need. A snapshot is
/// transferred in pieces. If two headers are equal, so are their pieces, whichever replica made them.
package struct SnapshotHeader: Sendable, Equatable, WireRecord, BinaryCodable {
    package var partition: PartitionID
    /// The last entry that the tables reflect.
    package var base: RaftBase
    /// The newest timestamp of the hybrid logical clock in the entries up to `base`.
    package var lastStamp: Int64
    /// The number of pieces. They are numbered from 0.
    package var pieces: UInt32
    /// A hash of the pieces' checksums.
    package var digest: Int64
    package init(partition: PartitionID, base: RaftBase, lastStamp: Int64, pieces: UInt32, digest: Int64) {
        self.partition = partition
        self.base = base
        self.lastStamp = lastStamp
        self.pieces = pieces
        self.digest = digest
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.partition, $0.base, $0.lastStamp, $0.pieces, $0.digest) }, Self.init)
    }
}

/// Makes snapshots of a partition, for other replicas and for backups.
package protocol SnapshotSource {
    /// Opens a snapshot whose base is at least `index`. Unless such a snapshot is open already, this takes as long as
    /// copying the partition. Returns nil if the tables are not that far or too many snapshots are open, and the caller
    /// should then ask again later.
    func openSnapshot(of partition: PartitionID, from index: UInt64) throws(StoreError) -> SnapshotHeader?
    /// Returns an encoded `SnapshotPiece`. Returns nil if the snapshot has no such piece or is not open, as after a
    /// minute without use.
    func snapshotPiece(_ number: UInt32, of snapshot: SnapshotHeader) throws(StoreError) -> ByteBuffer?
    /// Closes a snapshot. It is freed within seconds, unless another reader uses it.
    func closeSnapshot(_ snapshot: SnapshotHeader)
}
