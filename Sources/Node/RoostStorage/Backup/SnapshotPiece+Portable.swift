internal import RoostChat
internal import RoostCore

extension SnapshotPiece {
    /// The piece as it is restored into another cluster: without the list of nodes, Raft's configurations and the keys
    /// that sign tokens. The new cluster has nodes of its own. It must also refuse the old cluster's tokens, because it
    /// does not know which of them were revoked after the backup.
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
