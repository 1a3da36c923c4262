import Logging
internal import RoostChat
import RoostCore

/// What a node should not be made to lead.
struct Unfitness: Sendable, Equatable {
    var isFull = false
    /// Whether its disk hangs. Other nodes are told this as a list of all partitions.
    var isStalled: Bool = false
    /// Ascending.
    var partitions: [PartitionID] = []
    /// Replicas that it should hold, and that have no vote there.
    var unfilled = 0
}

/// Nodes tell each other which partitions they are unfit to lead, so that leadership goes to healthy replicas.
final class Fitness {
    private let context: NodeContext
    private let links: Links
    private let replicas: Replicas
    /// What was last announced to the other nodes.
    private var own = Unfitness()
    private var peers: [NodeID: Unfitness] = [:]
    /// Peers that take no leadership.
    private var draining: Set<NodeID> = []

    init(_ context: NodeContext, _ links: Links, _ replicas: Replicas) {
        self.context = context
        self.links = links
        self.replicas = replicas
    }

    // MARK: This node

    /// Tells Raft and the other nodes what has changed.
    func announce(_ said: Unfitness, rebuilt: [PartitionID]) {
        let unfit = said.partitions
        // Tell the group directly: a rebuild shorter than a tick never shows up in the comparison below.
        for id in rebuilt where !unfit.contains(id) { replicas[id]?.onCore { $0.receive(.fitness(true)) } }
        guard said != own else { return }
        let before = Set(exchange(&own, with: said).partitions)
        for partition in replicas.all where before.contains(partition.id) != unfit.contains(partition.id) {
            partition.onCore { $0.receive(.fitness(!unfit.contains($0.id))) }
        }
        for node in links.linked { announce(to: node) }
    }

    private func announce(to node: NodeID) {
        let unfilled = UInt32(clamping: own.unfilled)
        let partitions: [PartitionID] = own.isStalled ? context.allPartitions : own.partitions
        links.send(control: .repair(.unfit(isFull: own.isFull, partitions: partitions, unfilled: unfilled)), to: node)
    }

    // MARK: The others

    var unfilledElsewhere: Int { peers.values.reduce(0) { $0 + $1.unfilled } }
    var drainingPeers: [NodeID] { draining.sorted() }
    func isDraining(_ node: NodeID) -> Bool { draining.contains(node) }

    /// Whether the other nodes would serve this node's clients no better, because there are none, or too many of their
    /// disks fail too.
    var areOthersNoBetter: Bool {
        let failing: Int = links.linked.count {
            peers[$0].map { $0.isFull || $0.partitions.count == context.partitionCount } ?? false
        }
        return links.count == 1 || failing > 0 && 2 * (links.linked.count - failing) <= links.count
    }

    func mayTakeOver(_ node: NodeID, _ partition: PartitionID) -> Bool {
        links.isTrusted(node) && !isDraining(node) && isFit(node, partition)
    }

    private func isFit(_ node: NodeID, _ partition: PartitionID) -> Bool {
        peers[node].map { !$0.isFull && !$0.partitions.contains(partition) } ?? true
    }

    func linkUp(_ node: NodeID) {
        peers[node] = nil
        announce(to: node)
    }

    /// If the peer is still draining, it says so again on the next link.
    func linkDown(_ node: NodeID) { if draining.remove(node) != nil { replicas.tell(.drainingEnded(node)) } }

    func forget(_ node: NodeID) {
        peers[node] = nil
        draining.remove(node)
    }

    /// The peer must not become leader, even by a transfer that has already begun.
    func drains(_ node: NodeID) {
        draining.insert(node)
        replicas.tell(.draining(node))
    }

    func received(_ said: Unfitness, from node: NodeID) {
        if said.isFull != peers.updateValue(said, forKey: node)?.isFull ?? false {
            let news = said.isFull ? "its disk is full, it leads nothing" : "it can write again"
            context.logger.notice("\(node): \(news)")
        }
        for partition in replicas.all { tellUnfit(partition) }
    }

    /// Tells a group which peers are unfit to lead it.
    func tellUnfit(_ partition: Partition) {
        let nodes = peers.keys.sorted().filter { !isFit($0, partition.id) }
        partition.onCore { if $0.raft.unfitNodes != nodes { $0.receive(.peersUnfit(nodes)) } }
    }
}
