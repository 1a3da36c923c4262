internal import RoostCore
import RoostModel
internal import RoostNode

/// Gives the commands that change the ring, whatever state the cluster is in. Each is given once. It may be refused or
/// get no answer, so only the ring says what has happened.
///
/// It is unchecked because only the simulation's one thread touches it.
final class Operator: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.

    /// The most nodes at one time, and over the whole run.
    private static let mostNodes: Int = 7
    private static let mostEver: Int = 16
    /// How long a command without a clear answer may still take effect, in nanoseconds.
    private static let doubt: UInt64 = 20_000_000_000

    private let cluster: SimulationCluster
    private var generator: SeededGenerator
    /// The nodes that commands have named since the cluster was last settled.
    private(set) var named: [NodeID] = []
    private var removed: Set<NodeID> = []
    /// The commands that may still take effect, and until when.
    private var doubts: [Int: UInt64] = [:]
    private var count: Int = 0

    init(cluster: SimulationCluster, seed: UInt64) {
        self.cluster = cluster
        generator = SeededGenerator(seed: seed)
    }

    private var staying: [NodeID] {
        cluster.nodeIDs.filter { !named.contains($0) || !cluster.leavers.contains($0) }
    }

    /// Returns false if the command was not given.
    ///
    /// The operator knows nothing of faults, except that they never declare a node lost whose data is needed. And
    /// nobody can know of a flipped bit before it is read, so three copies stay until it is repaired.
    func give(_ kind: FaultPlan.Kind, _ node: NodeID, damage: inout DamageBook) throws -> Bool {
        let fewest: Int = damage.hasDamagedRows ? 3 : 1
        let others: Int = staying.count { $0 != node }
        switch kind {
        case .join:
            guard cluster.nodeIDs.count < Self.mostNodes, cluster.nodesEver < Self.mostEver else { return false }
            let id = NodeID("node-\(cluster.nodesEver + 1)")
            begin("join", id, copies: min(cluster.wantedReplication, staying.count + 1))
            try cluster.join(id)
        case .leave:
            guard others >= fewest else { return false }
            begin("leave", node, copies: min(cluster.replication.lowerBound, others))
            cluster.leavers.insert(node)
            ask { await $0.leave(node) }
        case .replication:
            guard staying.count >= fewest else { return false }
            let copies = Int.random(in: fewest...min(staying.count, 5), using: &generator)
            begin("replication \(copies)", node, copies: copies)
            ask { await $0.setReplication(copies, force: true) }
        default:
            let isExpendable: Bool = damage.mayLose(node)
            guard others >= fewest, isExpendable || !damage.hasDamagedRows else { return false }
            begin("remove", node, copies: min(cluster.replication.lowerBound, others))
            damage.lost(node)
            remove(node, isExpendable: isExpendable)
        }
        return true
    }

    private func remove(_ node: NodeID, isExpendable: Bool) {
        if isExpendable, Bool.random(using: &generator) { return cluster.remove(node) }
        cluster.leavers.insert(node)
        removed.insert(node)
        // A node that is asked to remove itself cannot be taken for dead.
        ask(at: isExpendable ? nil : node) { await $0.remove(node, force: true) }
    }

    private func begin(_ command: String, _ node: NodeID, copies: Int) {
        cluster.note("command: \(command) \(node)")
        named.append(node)
        cluster.expect(copies: copies)
        cluster.isChanging = true
    }

    private func ask(
        at node: NodeID? = nil, _ command: @escaping @Sendable (Node) async -> Result<Void, RingRefusal>
    ) {
        count += 1
        let number: Int = count
        doubts[number] = cluster.executor.now + Self.doubt
        cluster.ask(node ?? cluster.anyRunning, command) { [weak self] result in
            self?.cluster.note("command \(number): \(result)")
            if case .failure(.unanswered) = result { return }
            // The ring takes a moment to reach the nodes.
            self?.doubts[number] = (self?.cluster.executor.now ?? 0) + 500_000_000
        }
    }

    /// A node that has left and then lost its disk waits for a cluster, so the operator has to switch it off.
    private func isBlank(_ node: NodeID) -> Bool { cluster.onNode(node) { $0.knownRing == nil } == true }

    /// Only a leader reports replicas that are still to be filled, so a partition without one looks settled.
    private var hasAllCopies: Bool { cluster.disks().values.allSatisfy(\.lost.isEmpty) }

    /// Acts on what the ring says. Returns true when the last change has just ended.
    func follow() -> Bool {
        guard !named.isEmpty else { return false }
        let rings: [Ring] = cluster.nodeIDs.compactMap { id in cluster.onNode(id) { $0.knownRing } ?? nil }
        guard let ring = rings.max(by: { $0.version < $1.version }) else { return false }
        cluster.wantedReplication = ring.replication.map(Int.init) ?? cluster.configuration.replication
        for node in ring.removed where removed.remove(node) != nil || isBlank(node) {
            cluster.kill(node)
            cluster.gone(node)
        }
        doubts = doubts.filter { $0.value > cluster.executor.now }
        guard doubts.isEmpty, ring.active == cluster.nodeIDs.sorted(), cluster.isSettled, hasAllCopies else {
            return false
        }
        cluster.note("over: all commands")
        named = []
        removed = []
        cluster.isChanging = false
        let copies: Int = min(cluster.wantedReplication, cluster.nodeIDs.count)
        cluster.replication = copies...copies
        return true
    }
}
