import Logging
internal import RoostChat
import RoostCore
internal import RoostStorageAPI

/// Takes a node from its start, possibly with a blank database, through founding or joining a cluster until it is
/// ready.
///
/// A node serves its clients as soon as it can. It reports that it is *ready* only later, because that tells a rolling
/// restart to stop the next node. To stand in for that node, it needs a direct link to every living peer, and the state
/// of every partition in which it votes. A tick is 100 ms.
final class Startup: NodePart {
    /// How many ticks to wait for leaderless partitions before serving without them.
    private static let patienceForLeaders = 100
    /// How many ticks to wait for links and snapshots: twice as long as DNS answers are usually cached.
    private static let patienceForLinks = 600
    /// How long a node of a newer cluster is remembered, in nanoseconds. This is longer than the transport lists that
    /// node as a refused peer.
    private static let successorLifetime: UInt64 = 30_000_000_000

    let life: NodeLife
    private let links: Links
    private let streams: IncomingStreams
    private let replicas: Replicas
    private var founding: Founding
    /// The number of ticks since all replicas were loaded.
    private var loadedTicks = 0
    private var servingTicks = 0
    private var isReady = false
    /// The last reason for waiting that was logged.
    private var said: String?
    /// The nodes of a cluster that has replaced this one through a restore or recovery, and when each last tried to
    /// connect.
    private var successors: [NodeID: UInt64] = [:]
    private var waiters: [CheckedContinuation<Void, Never>] = []

    init(_ life: NodeLife, _ links: Links, _ streams: IncomingStreams, _ replicas: Replicas) {
        self.life = life
        self.links = links
        self.streams = streams
        self.replicas = replicas
        founding = Founding(
            facts: life.facts, configuration: life.context.configuration, me: life.context.id,
            seed: life.generator.next())
    }

    static func of(_ node: isolated Node) -> Startup { node.startup }

    // MARK: Founding

    func start() { drive { $0.start(into: &$1) } }
    func linkUp(_ link: LinkPeer) { drive { $0.linkUp(link, into: &$1) } }
    func linkDown(_ node: NodeID) { founding.linkDown(node) }
    func received(_ message: FoundingMessage, from node: NodeID) {
        drive { $0.receive(message, from: node, into: &$1) }
    }
    func offered(_ ring: Ring, by node: NodeID) { founding.offered(ring, by: node) }
    func leads(_ partitions: [PartitionID], _ node: NodeID) { founding.leads(partitions, node) }

    private func drive(_ event: (inout Founding, inout [Founding.Action]) -> Void) {
        var actions: [Founding.Action] = []
        event(&founding, &actions)
        for action in actions {
            switch action {
            case .save(let wanted):
                life.saveFacts(
                    {
                        $0.promised = wanted.promised
                        $0.founded = wanted.founded
                        $0.ring = wanted.ring ?? $0.ring
                    },
                    synced: callback { $0.drive { $0.saved(into: &$1) } })
            case .send(let message, let node): links.send(control: .founding(message), to: node)
            case .founded(let record): founded(record)
            case .disconnect(let node): context.transport.reset(node, reason: "this node has joined a cluster")
            case .report(let line): context.logger.warning("\(line)")
            case .reportBlank(let line, let id):
                if ClusterLineage.isNewlyRestored(id, at: context.clock.wall() / 1_000) {
                    context.logger.notice("after the restore, \(line)")
                } else {
                    context.logger.warning("\(line)")
                }
            }
        }
    }

    private func founded(_ record: FoundingRecord) {
        guard Int(record.partitions) == configuration.partitions else {
            life.fail(
                "cluster.json says \(configuration.partitions) partitions, the cluster was founded with "
                    + "\(record.partitions): put that number back")
            return
        }
        let members = RingKeeper.members(life.facts, configuration).map(\.node)
        if record.members.contains(where: { $0.node == me }), Set(members) != Set(configuration.nodes.map(\.id)) {
            context.logger.warning(
                "cluster.json lists other nodes than the cluster has; the cluster's own list is used")
        }
        life.phase = .starting
        context.logger.info("loading", metadata: ["cluster_id": "\(record.clusterID)"])
        report { $0.founded(record) }
    }

    // MARK: A cluster that has replaced this one

    /// Handles a peer from a cluster that has replaced this one. A node without replicas gives up its database. A node
    /// that holds data only reports the problem, because the other cluster may be a trial restore that reached it by
    /// mistake.
    func metOtherCluster(_ peer: LinkPeer) {
        guard let own = life.facts.founded?.clusterID, ClusterLineage.replaces(peer.clusterID, own) else { return }
        if life.phase == .starting, replicas.all.isEmpty, replicas.loading.isEmpty {
            return life.condemn(
                "it belongs to a former cluster and holds no replica, and \(peer.node) is of a newer one")
        }
        let wasKnown = successor != nil
        successors = successors.filter { isSuccessor($0.key) }
        if successors.count < Ring.maxMembers { successors[peer.node] = now }
        if !wasKnown, let problem { context.logger.error("\(problem)") }
    }

    private func isSuccessor(_ node: NodeID) -> Bool {
        successors[node].map { now - $0 < Self.successorLifetime } ?? false
    }

    /// A node of the cluster that has replaced this one, if any has tried to connect lately.
    var successor: NodeID? { successors.keys.filter(isSuccessor).min() }

    var problem: String? {
        successor.map {
            "\(me) has the data of a former cluster, and \($0) has been restored or recovered since. Stop \(me), move "
                + "its data directory away, and start it again. Keep that directory: messages that only the former "
                + "cluster has accepted are not carried over"
        }
    }

    /// The peers whose connections were refused. Nodes of a newer cluster are left out, because an operator must not be
    /// told to empty those.
    var refusedPeers: [RefusedPeer] { context.transport.refusedPeers().filter { !isSuccessor($0.node) } }

    // MARK: Serving

    /// Moves on to the next phase of the start if it can. Called every tick.
    func advance(hasKeys: Bool) {
        if life.phase == .founding { drive { $0.tick(into: &$1) } }
        if life.phase == .starting { checkServing(hasKeys: hasKeys) }
        if life.phase == .serving, !isReady { checkReady() }
    }

    /// Starts serving once there is a key for signing tokens and every partition has a leader. After
    /// `patienceForLeaders` ticks, it is enough that some partitions have one.
    private func checkServing(hasKeys: Bool) {
        guard replicas.loading.isEmpty else { return }
        let leaderless = streams.partitions(ledBy: nil).count
        let count = context.partitionCount
        loadedTicks += 1
        guard leaderless == 0 || (leaderless < count && loadedTicks > Self.patienceForLeaders), hasKeys else { return }
        if leaderless > 0 {
            context.logger.warning("serving without \(leaderless) of \(count) partitions: they have no leader")
        }
        life.phase = .serving
        context.logger.debug("serving")
    }

    /// Marks the node as ready once it has all links and states, or has waited long enough for them. The node stays
    /// ready if a link is lost later.
    private func checkReady() {
        servingTicks += 1
        if missingLinks != nil || missingStates != nil, servingTicks <= Self.patienceForLinks { return }
        if let missingLinks {
            context.logger.warning("ready without a link to \(missingLinks): stop no other node until it is up")
        }
        if let missingStates {
            context.logger.warning("ready without \(missingStates): stop no other node until they are filled")
        }
        isReady = true
        endWaiting()
    }

    private var missingLinks: String? {
        let nodes = isReady ? [] : links.missing
        return nodes.isEmpty ? nil : nodes.map(\.name).joined(separator: ", ")
    }

    private var missingStates: String? {
        let count = isReady ? 0 : replicas.all.count { $0.onCore { $0.raft.lacksState && $0.isVoter } }
        return count == 0 ? nil : "the state of \(count) partitions"
    }

    func whenReady(_ waiter: CheckedContinuation<Void, Never>) {
        if isReady || life.phase == .draining { waiter.resume() } else { waiters.append(waiter) }
    }

    func endWaiting() { for waiter in exchange(&waiters, with: []) { waiter.resume() } }

    /// Logs why a start is taking long, once per reason.
    func logWaiting() {
        guard life.phase != .draining, let reason = waitingFor, reason != said else { return }
        said = reason
        context.logger.notice("not \(life.phase == .serving ? "ready" : "serving") yet: \(reason)")
    }

    /// What the node is waiting for, in words for an operator, or nil if it is ready.
    var waitingFor: String? {
        switch life.phase {
        case .founding: return founding.waitingFor
        case .starting:
            if let problem { return problem }
            let leaderless = streams.partitions(ledBy: nil).count
            return leaderless > 0 ? "\(leaderless) partitions have no leader yet" : "the first signing key"
        case .draining: return "this node is draining"
        case .serving: return missingLinks.map { "no link to \($0) yet" } ?? missingStates
        }
    }
}
