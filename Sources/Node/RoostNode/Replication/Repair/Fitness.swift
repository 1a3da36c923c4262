import Logging
internal import RoostChat
import RoostCore

/// A node's report of the partitions that it should not be made to lead, and of the state of its disk.
struct Unfitness: Sendable, Equatable {
    var isFull = false
    /// Whether the node's disk hangs. Other nodes learn of that as a `partitions` list that names every partition.
    var isStalled: Bool = false
    /// The partitions that the node is unfit to lead, in ascending order.
    var partitions: [PartitionID] = []
    /// The number of replicas that the node should hold, but that are not filled yet and so have no vote.
    var unfilled = 0
}

/// Exchanges with the other nodes which partitions each is unfit to lead, so that leadership goes to healthy replicas.
final class Fitness {
    private let context: NodeContext
    private let links: Links
    private let replicas: Replicas
    /// What was last announced to the other nodes.
    private var own = Unfitness()
    private var peers: [NodeID: Unfitness] = [:]
    /// The peers that are draining (shutting down or leaving), and so accept no leadership.
    private var draining: Set<NodeID> = []

    init(_ context: NodeContext, _ links: Links, _ replicas: Replicas) {
        self.context = context
        self.links = links
        self.replicas = replicas
    }

    // MARK: This node

    /// Tells the local Raft groups and the other nodes how this node's fitness has changed.
    /// - Parameter rebuilt: the partitions whose damaged tables have been rebuilt since the last call.
    func announce(_ said: Unfitness, rebuilt: [PartitionID]) {
        let unfit = said.partitions
        // Tell a rebuilt partition directly that it is fit, because a rebuild that is shorter than a tick never shows
        // up in the comparison below.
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
        let partitions = own.isStalled ? context.allPartitions : own.partitions
        links.send(control: .repair(.unfit(isFull: own.isFull, partitions: partitions, unfilled: unfilled)), to: node)
    }

    // MARK: The others

    var unfilledElsewhere: Int { peers.values.reduce(0) { $0 + $1.unfilled } }
    var drainingPeers: [NodeID] { draining.sorted() }
    func isDraining(_ node: NodeID) -> Bool { draining.contains(node) }

    /// Whether the other nodes would serve this node's clients no better. That is so if there are none, or if too many
    /// of them have a full disk or are unfit to lead any partition.
    var areOthersNoBetter: Bool {
        let failing = links.linked.count {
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

    /// Forgets that the peer is draining. If it still is, it says so again on its next link.
    func linkDown(_ node: NodeID) { if draining.remove(node) != nil { replicas.tell(.drainingEnded(node)) } }

    func forget(_ node: NodeID) {
        peers[node] = nil
        draining.remove(node)
    }

    /// Notes that a peer is draining. It must not become leader, even by a transfer that has already begun.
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

    /// Tells a partition's Raft group which peers are unfit to lead it.
    func tellUnfit(_ partition: Partition) {
        let nodes = peers.keys.sorted().filter { !isFit($0, partition.id) }
        partition.onCore { if $0.raft.unfitNodes != nodes { $0.receive(.peersUnfit(nodes)) } }
    }
}
