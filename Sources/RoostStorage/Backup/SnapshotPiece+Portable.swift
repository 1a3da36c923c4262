internal import RoostChat
internal import RoostCore

extension SnapshotPiece {
    /// The piece as another cluster needs it. That has nodes of its own, and must refuse this one's tokens: it does not
    /// know which of them were revoked after the backup.
    package var portable: SnapshotPiece {
        SnapshotPiece(
            items: items.filter { item in
                switch item {
                case .row(let table, _): table != Ring.table && table != SigningKey.table
                case .entry(let entry): entry.kind != .configuration
                }
            })
    }
}
