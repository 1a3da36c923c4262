package import RoostChat

/// A write that brings a snapshot into the database. From `begin` to `finish` the partition has no applied entry.
package enum InstallStep: Sendable {
    /// Voids the tables and sets the base. The sweep then drops their rows, and those of the log up to the base.
    case begin(SnapshotHeader)
    /// Ignored unless it is the next one. The first also drops what the sweep has left.
    case piece(UInt32, SnapshotPiece)
    case finish
}

/// How far a snapshot is installed.
package struct Installation: Sendable, Equatable {
    package var header: SnapshotHeader
    /// How many are in the database, and so the number of the next.
    package var pieces: UInt32
    package init(header: SnapshotHeader, pieces: UInt32) {
        self.header = header
        self.pieces = pieces
    }
}
