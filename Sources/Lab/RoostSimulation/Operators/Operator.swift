internal import RoostCore
import RoostModel
internal import RoostNode

/// A simulated operator, who changes the *ring* (the cluster's list of nodes and its number of replicas), whatever
/// state the cluster is in. Each command is given once. It may be refused or get no result, so only the ring tells what
/// has happened.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class Operator: @unchecked Sendable {

    /// The most nodes that the cluster has at one time. `mostEver` limits the nodes over the whole run.
    private static let mostNodes: Int = 7
    private static let mostEver: Int = 16
    /// How long a command without a definite result may still take effect, in nanoseconds.
    private static let doubt: UInt64 = 20_000_000_000

    private let cluster: SimulationCluster
    private var generator: SeededGenerator
    /// The nodes that commands have named since the cluster was last settled.
    private(set) var named: [NodeID] = []
    private var removed: Set<NodeID> = []
    /// For each command that may still take effect, by its number, the time until which it may.
    private var doubts: [Int: UInt64] = [:]
    private var count: Int = 0

    init(cluster: SimulationCluster, seed: UInt64) {
        self.cluster = cluster
        generator = SeededGenerator(seed: seed)
    }

    private var staying: [NodeID] {
        cluster.nodeIDs.filter { !named.contains($0) || !cluster.leavers.contains($0) }
    }

    /// Gives a command of this kind, or returns false if the command is not possible or not safe now.
    ///
    /// The operator ignores the current faults, with two exceptions. A node whose data is still needed is never
    /// declared lost. And three copies are kept while a flipped bit is unrepaired, because a real cluster cannot know
    /// of such damage before it reads the row.
    func give(_ kind: FaultPlan.Kind, _ node: NodeID, damage: inout DamageBook) throws -> Bool {
        let fewest = damage.hasDamagedRows ? 3 : 1
        let others = staying.count { $0 != node }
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
            let isExpendable = damage.mayLose(node)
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
        // If the node's data is needed, the node itself gets the command, so that it cannot be taken for dead.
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
        let number = count
        doubts[number] = cluster.executor.now + Self.doubt
        cluster.ask(node ?? cluster.anyRunning, command) { [weak self] result in
            self?.cluster.note("command \(number): \(result)")
            if case .failure(.unanswered) = result { return }
            // The new ring takes a moment to reach all nodes.
            self?.doubts[number] = (self?.cluster.executor.now ?? 0) + 500_000_000
        }
    }

    /// Returns whether a node runs without knowing a ring. A node that has left and then lost its disk waits for a
    /// cluster in this way, so the operator has to switch it off.
    private func isBlank(_ node: NodeID) -> Bool { cluster.onNode(node) { $0.knownRing == nil } == true }

    /// Whether every replica is filled. The disks are checked directly, because only a leader reports unfilled
    /// replicas, so a partition without a leader looks settled. One whose replicas have just started, and know no
    /// committed configuration yet, is not filled either.
    private var hasAllCopies: Bool {
        let disks = cluster.disks()
        return disks.count == cluster.configuration.partitions && disks.values.allSatisfy(\.lost.isEmpty)
    }

    /// Stops the nodes that the newest ring lists as removed. Returns true once, when all commands given so far have
    /// finished.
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
        let copies = min(cluster.wantedReplication, cluster.nodeIDs.count)
        cluster.replication = copies...copies
        return true
    }
}
