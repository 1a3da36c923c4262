package import NIOCore
package import RoostCore

/// Describes a snapshot: a partition's tables as of one entry, and the log rows that they need. Equal headers stand for
/// equal pieces, whichever replica made them.
package struct SnapshotHeader: Sendable, Equatable, WireRecord, BinaryCodable {
    package var partition: PartitionID
    /// The last entry that the tables reflect.
    package var base: RaftBase
    /// The newest HLC stamp up to there.
    package var lastStamp: Int64
    /// How many there are. They are numbered from 0.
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

/// Copies of a partition, for other replicas and for backups.
package protocol SnapshotSource {
    /// One whose base is at least `index`. Unless such a one is open, this takes as long as copying the partition. Nil if
    /// the tables are not that far or too many snapshots are open: ask again later.
    func openSnapshot(of partition: PartitionID, from index: UInt64) throws(StoreError) -> SnapshotHeader?
    /// An encoded `SnapshotPiece`. Nil if the snapshot is not open, as after a minute without use, or has no such piece.
    func snapshotPiece(_ number: UInt32, of snapshot: SnapshotHeader) throws(StoreError) -> ByteBuffer?
    /// It ends within seconds, unless another reader uses it.
    func closeSnapshot(_ snapshot: SnapshotHeader)
}
