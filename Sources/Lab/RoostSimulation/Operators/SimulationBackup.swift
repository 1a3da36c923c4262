import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostStorage

/// A backup in memory, with a snapshot of each partition. The snapshots are taken and installed in the same way as by
/// `roost backup` and `roost restore`.
struct SimulationBackup {
    struct Part: Sendable {
        var header: SnapshotHeader
        var pieces: [ByteBuffer]
        /// The accounts that were deleted after the snapshot.
        var deleted: [AccountRecord] = []
    }

    struct Inconsistent: Error {}

    var parts: [Part] = []

    /// Takes a snapshot of a partition through a node. Returns nil if a read has failed, and the caller must try again.
    static func copy(_ partition: PartitionID, through node: Node) async -> Part? {
        guard case .success(let index) = await node.read(AppliedIndexRead(), of: partition),
            case .success(let header?) = await node.read(OpenSnapshotRead(from: index), of: partition)
        else { return nil }
        var part = Part(header: header, pieces: [])
        for number in 0..<header.pieces {
            guard case .success(let piece?) = await node.read(SnapshotPieceRead(number, of: header), of: partition)
            else { return nil }
            part.pieces.append(piece)
        }
        _ = await node.read(CloseSnapshotRead(header), of: partition)
        return part
    }

    /// Returns the accounts that were deleted after the snapshot, or nil if a read has failed and the caller must try
    /// again.
    static func deletions(after header: SnapshotHeader, through node: Node) async -> [AccountRecord]? {
        var found: [AccountRecord] = []
        var next: DeletionsRead? = DeletionsRead(after: header.base.index)
        while let read = next {
            guard case .success(let page) = await node.read(read, of: header.partition) else { return nil }
            found += page.accounts
            next = page.next
        }
        return found
    }

    /// Restores the backup to the blank disk of one node, in a cluster that has not started yet. Returns the cluster's
    /// new id.
    func restore(_ former: UUID128, to node: NodeID, of cluster: SimulationCluster) throws -> UUID128 {
        guard let disk = cluster.disk(of: node) else { throw Inconsistent() }
        let configuration = cluster.configuration
        let facts = NodeFacts(
            restoring: former, at: 0, to: node, of: configuration, speaks: 2, takesOver: true,
            using: &cluster.executor.generator)
        let voter = RaftPeer(node: node, store: facts.store)
        try disk.saveFacts(facts)
        for part in parts {
            guard var restore = try SnapshotRestore(part.header, into: disk, voter: voter) else { throw Inconsistent() }
            for piece in part.pieces {
                guard try restore.add(SnapshotPiece.decoded(piece)) else { throw Inconsistent() }
            }
            try restore.finish()
            let partition = part.header.partition
            var replay = try LogReplay(partition, of: configuration.partitions, into: disk, cacheBytes: 1 << 20)
            try replay.add(lateAccounts: part.deleted)
            if let ring = facts.ring, partition == 0 { try replay.apply([Command(ring)]) }
            try replay.end(voter: voter)
        }
        return facts.founded?.clusterID ?? .zero
    }
}
