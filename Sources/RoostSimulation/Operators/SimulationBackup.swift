import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostStorage

/// The snapshots of a backup, which are taken and installed as `roost backup` and `roost restore` do it.
struct SimulationBackup {
    struct Part: Sendable {
        var header: SnapshotHeader
        var pieces: [ByteBuffer]
        /// The accounts that were deleted after the snapshot.
        var deleted: [AccountRecord] = []
    }

    struct Inconsistent: Error {}

    var parts: [Part] = []

    /// Returns nil if the copy has to be tried again.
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

    /// Returns nil if the deletions have to be asked for again.
    static func deletions(after header: SnapshotHeader, through node: Node) async -> [AccountRecord]? {
        var found: [AccountRecord] = []
        var next: DeletionsRead? = DeletionsRead(after: header.base.index)
        while let read = next {
            guard case .success(let page) = await node.read(read, of: header.partition) else { return nil }
            (found, next) = (found + page.accounts, page.next)
        }
        return found
    }

    /// Writes the blank disk of one node of a cluster that has not started. Returns the cluster's new id.
    func restore(_ former: UUID128, to node: NodeID, of cluster: SimulationCluster) throws -> UUID128 {
        guard let disk = cluster.disk(of: node) else { throw Inconsistent() }
        let configuration: ClusterConfig = cluster.configuration
        let facts = NodeFacts(
            restoring: former, at: 0, to: node, of: configuration, speaks: 2, using: &cluster.executor.generator)
        let voter = RaftPeer(node: node, store: facts.store)
        try disk.saveFacts(facts)
        for part in parts {
            guard var restore = try SnapshotRestore(part.header, into: disk, voter: voter) else { throw Inconsistent() }
            for piece in part.pieces {
                guard try restore.add(SnapshotPiece.decoded(piece)) else { throw Inconsistent() }
            }
            try restore.finish()
            let partition: PartitionID = part.header.partition
            var replay = try LogReplay(partition, of: configuration.partitions, into: disk, cacheBytes: 1 << 20)
            try replay.add(lateAccounts: part.deleted)
            if let ring = facts.ring, partition == 0 { try replay.apply([Command(ring)]) }
            try replay.end(voter: voter)
        }
        return facts.founded?.clusterID ?? .zero
    }
}
