package import RoostChat

/// One of the writes that install a snapshot of a partition in the database. From `begin` until `finish`, the partition
/// counts as having applied no entry.
package enum InstallStep: Sendable {
    /// Invalidates the partition's tables, and marks its log as compacted up to the snapshot's index. A background
    /// sweep then deletes the tables' rows, and the log's rows up to that index.
    case begin(SnapshotHeader)
    /// Installs the piece with this number, and is ignored unless that piece is the next one. The first piece also
    /// deletes the old rows that the sweep has not reached yet.
    case piece(UInt32, SnapshotPiece)
    case finish
}

/// The progress of a snapshot's installation.
package struct Installation: Sendable, Equatable {
    package var header: SnapshotHeader
    /// How many pieces are in the database, which is also the number of the next piece.
    package var pieces: UInt32
    package init(header: SnapshotHeader, pieces: UInt32) {
        self.header = header
        self.pieces = pieces
    }
}
