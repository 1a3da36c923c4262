import Logging
import RoostCore

/// Moves replicas and leaderships to the nodes on which the ring (the cluster's member list) places them. This also
/// refills nodes that have lost their disk.
final class ReplicaMover: NodePart {
    /// How many new replicas this node fills with data at a time, so that sending messages is not slowed down.
    private static let fillsAtOnce = 8
    /// The most rounds of `balanceLeaders` that skip a node which keeps failing to take over leaderships.
    private static let longestPause: Int = 32

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let ring: RingKeeper
    private let gossip: Gossip
    private let fitness: Fitness
    /// For each node, how many of its replicas this node was filling at the last check. It is kept so that only changes
    /// are logged.
    private var saidFilling: [NodeID: Int] = [:]
    /// The number of local replicas that were not filled yet at the last check.
    private var saidUnfilled = 0
    /// The leaderships that the last round of balancing handed over.
    private var handedOver: [(partition: PartitionID, node: NodeID)] = []
    /// For each node that has failed to take over a leadership, for how many rounds it is skipped, and how many of
    /// those are left. Each failure costs an election, so it doubles the pause.
    private var pauses: [NodeID: (rounds: Int, left: Int)] = [:]
    /// Whether some Raft group is between two steps of a change of its members. It may need every one of its voters
    /// then, so the next step follows on the next tick.
    private var isMoving: Bool = false

    init(
        _ life: NodeLife, _ links: Links, _ replicas: Replicas, _ ring: RingKeeper, _ gossip: Gossip,
        _ fitness: Fitness
    ) {
        self.life = life
        self.links = links
        self.replicas = replicas
        self.ring = ring
        self.gossip = gossip
        self.fitness = fitness
    }

    static func of(_ node: isolated Node) -> ReplicaMover { node.mover }

    /// Adjusts the members of every Raft group that this node leads. It acts twice a second, and on every tick of 100
    /// ms while a group is changing.
    /// - Parameter isLoading: whether local replicas may be missing only because they are being loaded or repaired.
    func mend(tick: UInt64, isLoading: Bool) {
        guard exchange(&isMoving, with: false) || tick % 5 == 0 else { return }
        let stores = links.others.reduce(into: [NodeID: StoreID]()) { $0[$1] = links.store(of: $1) }
        var adding = replicas.all.reduce(0) { $0 + $1.onCore { $0.filling.count } }
        for partition in replicas.led {
            let wanted = ring.holders(of: partition.id)
            let heirs = wanted.filter { fitness.mayTakeOver($0, partition.id) }
            let mayAdd = adding < Self.fillsAtOnce
            let before = partition.onCore { $0.filling.count }
            if partition.onCore({ $0.mend(wanted: wanted, stores: stores, heirs: heirs, mayAdd: mayAdd) }) {
                isMoving = true
                adding += max(0, partition.onCore { $0.filling.count } - before)
            }
        }
        logFilling()
        if !isLoading { logUnfilled() }
    }

    /// Moves each leadership to the node that the ring prefers for the partition, if that node is healthy.
    func balanceLeaders() {
        guard life.phase == .serving else { return }
        reviewHandovers()
        for partition in replicas.all where handedOver.count < max(4, context.partitionCount / 32) {
            guard let preferred = ring.holders(of: partition.id).first, preferred != me,
                pauses[preferred]?.left ?? 0 == 0,
                fitness.mayTakeOver(preferred, partition.id), gossip.status(of: preferred) == .alive,
                let store = links.store(of: preferred)
            else { continue }
            let target = RaftPeer(node: preferred, store: store)
            let ready = partition.onCore { partition in
                partition.isLeader && !partition.raft.isTransferring
                    && partition.raft.peerStatus.contains {
                        $0.peer == target && $0.isVoter && !$0.lacksState
                            && $0.matchIndex + 64 >= partition.raft.lastIndex
                    }
            }
            guard ready, partition.onCore({ $0.hasNothingWaiting() }) else { continue }
            handedOver.append((partition.id, preferred))
            partition.onCore { $0.receive(.transferLeadership(to: target)) }
        }
    }

    private func reviewHandovers() {
        pauses = pauses.filter { links.knows($0.key) }.mapValues { ($0.rounds, max(0, $0.left - 1)) }
        for (node, attempts) in Dictionary(grouping: exchange(&handedOver, with: []), by: \.node) {
            let hasTakenOver = attempts.contains {
                replicas[$0.partition]?.onCore { $0.raft.leader?.node } == node
            }
            let rounds = min(Self.longestPause, pauses[node].map { 2 * $0.rounds } ?? 1)
            pauses[node] = hasTakenOver ? nil : (rounds, rounds)
        }
    }

    // MARK: Progress

    /// The number of replicas that this node should hold, but that have no vote yet because they are empty, being
    /// filled, or not created.
    var unfilled: Int {
        context.allPartitions.count {
            ring.holders(of: $0).contains(me) && replicas[$0]?.onCore { $0.isFilled } != true
        }
    }

    /// The number of partitions led here whose replicas are not yet on the right nodes, and the unreachable nodes that
    /// they wait for.
    var unsettled: (count: Int, awaited: [NodeID]) {
        let unsettled = replicas.led.filter { partition in
            partition.onCore { $0.raft.configurationIndex > $0.raft.commitIndex }
                || !ReplicaPlan.isDone(
                    partition.onCore { $0.raft.configuration }, wanted: ring.holders(of: partition.id))
        }
        let holders = Set(unsettled.flatMap { ring.holders(of: $0.id) })
        return (unsettled.count, holders.filter { $0 != me && !links.isUp($0) }.sorted())
    }

    var filling: [NodeView.Filling] {
        var found: [NodeID: NodeView.Filling] = [:]
        for (node, missing) in replicas.all.flatMap({ $0.onCore { $0.filling } }) {
            found[node, default: .init(node: node, replicas: 0, missingEntries: 0)].replicas += 1
            found[node]?.missingEntries += missing
        }
        return found.values.sorted { $0.node < $1.node }
    }

    /// Logs when this node, as a leader, starts and finishes filling another node's replicas.
    private func logFilling() {
        let now = Dictionary(uniqueKeysWithValues: filling.map { ($0.node, $0.replicas) })
        for node in Set(now.keys).union(saidFilling.keys).sorted()
        where (now[node] == nil) != (saidFilling[node] == nil) {
            if let count = now[node] {
                context.logger.notice("\(node): filling \(count) of its replicas from here")
            } else {
                context.logger.notice("\(node): its replicas that this node leads are filled")
            }
        }
        saidFilling = now
    }

    /// Logs when this node's own replicas start and finish being filled.
    private func logUnfilled() {
        let missing = unfilled
        if missing == 0, saidUnfilled > 0 {
            context.logger.notice("all replicas here are filled and vote again")
        }
        if missing > 0, saidUnfilled == 0 {
            context.logger.notice(
                "\(missing) replicas here are blank: they have no vote until the leaders have filled them")
        }
        saidUnfilled = missing
    }
}
