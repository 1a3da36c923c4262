package import RoostModel
internal import RoostNode

/// Adds and removes nodes and changes `replication`, at most two changes at a time. Any node involved may be killed midway.
extension Nemesis {
    /// A change of the ring that is under way.
    package struct Move {
        package var kind: FaultPlan.Kind
        package var node: NodeID
    }

    /// The most nodes at one time, and over the whole run.
    private static let mostNodes = 7
    private static let mostEver = 16

    /// Once nothing moves any more the next change may come.
    func lookAtMoves() {
        let isLeaving = moves.contains { $0.kind == .leave && cluster.nodeIDs.contains($0.node) }
        guard !moves.isEmpty, !isLeaving, cluster.isSettled else { return }
        for move in moves { cluster.note("over: \(move.kind.rawValue) \(move.node)") }
        moved()
    }

    func inflict(membership kind: FaultPlan.Kind, _ node: NodeID) throws {
        // Sometimes two changes overlap, but never two removals: the second would lose data.
        let isSecond = moves.count == 1 && moves[0].node != node && (kind != .remove || moves[0].kind != .remove)
        guard moves.isEmpty ? cluster.isSettled : isSecond else { return }
        let staying = cluster.nodeIDs.count { id in !moves.contains { $0.kind == .leave && $0.node == id } }
        let mayGo = staying > max(3, cluster.replication.upperBound)
        switch kind {
        case .join:
            guard cluster.nodeIDs.count < Self.mostNodes, cluster.nodesEver < Self.mostEver else { return }
            let id = NodeID("node-\(cluster.nodesEver + 1)")
            begin(move: kind, id)
            try cluster.join(id)
        case .leave:
            guard mayGo else { return }
            begin(move: kind, node)
            cluster.leave(node)
        case .replication:
            // The replicas of a removed node are dead voters, which fewer copies might not outvote.
            guard !moves.contains(where: { $0.kind == .replication || $0.kind == .remove }) else { return }
            let copies = Int(random(1...UInt64(min(staying, 5))))
            guard copies != cluster.wantedReplication else { return }
            begin(move: kind, node)
            cluster.setReplication(copies)
        default:
            guard mayGo, tolerable > 0, !cluster.isPaused(node) else { return }
            begin(move: kind, node)
            cluster.remove(node)
        }
        killInTheMiddle()
    }
}
