internal import RoostCore
import RoostStorageAPI

/// Creates a cluster. The node with the lowest id proposes a founding record, and each blank node promises, on disk, to
/// accept only that one. The cluster exists once every node in `cluster.json` has promised. A node that lost its disk
/// finds the existing cluster and joins it instead, as `ClusterOffers` decides.
struct Founding: Sendable {
    enum Action: Sendable {
        /// Sync these facts, then report `saved`.
        case save(NodeFacts)
        case send(FoundingMessage, to: NodeID)
        /// The cluster is founded, and this node with this store belongs to it.
        case founded(FoundingRecord)
        /// End the link, whose handshake no longer tells the truth about the two ends' clusters.
        case disconnect(NodeID)
        /// A line for the log, reported only once.
        case report(String)
        /// A line for the log about a blank node that joins this cluster. After a restore, that is expected.
        case reportBlank(String, clusterID: UUID128)
    }

    private(set) var facts: NodeFacts
    private let configuration: ClusterConfig
    private let me: NodeID
    private var linked: [NodeID: LinkPeer] = [:]
    private var promises: Set<NodeID> = []
    private var saving: (@Sendable (inout Founding, inout [Action]) -> Void)?
    private var reported: Set<String> = []
    private var makeID: SeededGenerator
    private var announced = false
    private var offers: ClusterOffers = ClusterOffers()
    /// Counted while this node is blank.
    private var ticks: UInt64 = 0

    init(facts: NodeFacts, configuration: ClusterConfig, me: NodeID, seed: UInt64) {
        self.facts = facts
        self.configuration = configuration
        self.me = me
        makeID = SeededGenerator(seed: seed)
    }

    private var lowest: NodeID { configuration.nodes.map(\.id).min() ?? me }
    private var others: [NodeID] { configuration.nodes.map(\.id).filter { $0 != me }.sorted() }

    /// What it waits for, in one line; nil once founded.
    var waitingFor: String? {
        guard facts.founded == nil else { return nil }
        if case .wait(let reason)? = choice { return reason }
        let missing = others.filter { linked[$0] == nil }
        if !missing.isEmpty {
            return "founding the cluster needs every node of cluster.json; not reached yet: "
                + missing.map(\.name).joined(separator: ", ")
        }
        if facts.joinsOnly {
            return "a node of the existing cluster: this one cannot found a new one, because its database was set aside"
        }
        return me == lowest ? "the other nodes' promises" : "\(lowest) to found the cluster"
    }

    mutating func start(into actions: inout [Action]) {
        if let record = facts.founded {
            announce(record, into: &actions)
        } else {
            propose(into: &actions)
        }
    }

    mutating func linkUp(_ peer: LinkPeer, into actions: inout [Action]) {
        linked[peer.node] = peer
        if let record = facts.founded {
            if peer.clusterID == .zero { tell(peer, record, into: &actions) }
        } else {
            offers.met(peer)
            choose(into: &actions)
            propose(into: &actions)
        }
    }

    /// Called every 100 ms while the node is blank.
    mutating func tick(into actions: inout [Action]) {
        ticks += 1
        choose(into: &actions)
    }

    mutating func linkDown(_ node: NodeID) {
        linked[node] = nil
        promises.remove(node)
    }

    private mutating func tell(_ peer: LinkPeer, _ record: FoundingRecord, into actions: inout [Action]) {
        actions.append(.send(.founded(record), to: peer.node))
        if !record.members.contains(where: { $0.node == peer.node && $0.store == peer.store }) {
            report(
                "\(peer.node) came with a blank store (\(peer.store)): it joins as a learner and is filled",
                blankIn: record.clusterID, into: &actions)
        }
    }

    mutating func receive(_ message: FoundingMessage, from node: NodeID, into actions: inout [Action]) {
        switch message {
        case .propose(let record): considerProposal(record, from: node, into: &actions)
        case .promise(let clusterID): promised(clusterID, by: node, into: &actions)
        case .refuse(let reason): report("\(node) refuses the founding: \(reason)", into: &actions)
        case .founded(let record): offered(record, by: node, into: &actions)
        }
    }

    /// The facts given to `save` last are synced.
    mutating func saved(into actions: inout [Action]) {
        guard let next = saving else { return }
        saving = nil
        next(&self, &actions)
    }

    /// The ring of a founded cluster, while this node is blank.
    mutating func offered(_ ring: Ring, by node: NodeID) { offers.offered(ring, by: node) }

    /// The partitions that a node leads, while this one is blank.
    mutating func leads(_ partitions: [PartitionID], _ node: NodeID) { offers.leads(partitions, node) }

    // MARK: The lowest id

    private mutating func propose(into actions: inout [Action]) {
        guard me == lowest, facts.founded == nil, saving == nil, !facts.joinsOnly else { return }
        guard others.allSatisfy({ linked[$0] != nil }) else { return }
        // If a peer already belongs to a cluster, it will send its record. Do not found another.
        guard !offers.hasMetCluster else { return }
        if let record = facts.promised, fits(record) {
            sendProposals(record, into: &actions)
            return
        }
        let record = FoundingRecord(
            clusterID: .version4(using: &makeID), cluster: configuration.cluster,
            configurationHash: configuration.foundingHash, partitions: UInt16(configuration.partitions),
            replication: UInt16(configuration.replication),
            members: configuration.nodes.map { node in
                FoundingMember(
                    node: node.id, store: node.id == me ? facts.store : linked[node.id]?.store ?? StoreID(0),
                    address: linked[node.id].flatMap { $0.address.isEmpty ? nil : $0.address } ?? node.peerAddress)
            }.sorted { $0.node < $1.node })
        facts.promised = record
        save(into: &actions) { founding, actions in founding.sendProposals(record, into: &actions) }
    }

    /// Whether every member is linked and has the store that the record names.
    private func fits(_ record: FoundingRecord) -> Bool {
        record.configurationHash == configuration.foundingHash
            && record.members.allSatisfy { $0.store == ($0.node == me ? facts.store : linked[$0.node]?.store) }
    }

    private mutating func sendProposals(_ record: FoundingRecord, into actions: inout [Action]) {
        promises = [me]
        for node in others { actions.append(.send(.propose(record), to: node)) }
        conclude(record, into: &actions)
    }

    private mutating func promised(_ clusterID: UUID128, by node: NodeID, into actions: inout [Action]) {
        guard me == lowest, facts.founded == nil, let record = facts.promised, record.clusterID == clusterID else {
            return
        }
        promises.insert(node)
        conclude(record, into: &actions)
    }

    private mutating func conclude(_ record: FoundingRecord, into actions: inout [Action]) {
        guard facts.founded == nil, saving == nil, promises.count == configuration.nodes.count else { return }
        facts.founded = record
        save(into: &actions) { founding, actions in
            for node in founding.others { actions.append(.send(.founded(record), to: node)) }
            founding.announce(record, into: &actions)
        }
    }

    // MARK: The others

    private mutating func considerProposal(_ record: FoundingRecord, from node: NodeID, into actions: inout [Action]) {
        var refusal: String?
        if let founded = facts.founded {
            if founded.clusterID == record.clusterID { return }
            refusal = "it belongs to cluster \(founded.clusterID) already"
        } else if facts.joinsOnly {
            refusal = "its database was set aside, so it can only join an existing cluster"
        } else if node != lowest {
            refusal = "only \(lowest), the lowest id of its cluster.json, may propose"
        } else if record.configurationHash != configuration.foundingHash {
            refusal = "its cluster.json differs in cluster, replication, partitions or nodes"
        } else if !record.members.contains(where: { $0.node == me && $0.store == facts.store }) {
            refusal = "the record names another store for it"
        } else if let promised = facts.promised, promised.clusterID != record.clusterID {
            refusal =
                "it has promised to join cluster \(promised.clusterID); if that was never founded, delete its data"
        }
        if let refusal {
            actions.append(.send(.refuse(reason: refusal), to: node))
            report("refused the founding proposed by \(node): \(refusal)", into: &actions)
            return
        }
        guard saving == nil else { return }
        // Already promised and synced. Saving again would make this node miss a `founded` in the meantime.
        if facts.promised == record {
            actions.append(.send(.promise(clusterID: record.clusterID), to: node))
            return
        }
        facts.promised = record
        save(into: &actions) { _, actions in actions.append(.send(.promise(clusterID: record.clusterID), to: node)) }
    }

    // MARK: Joining what exists

    private var choice: ClusterOffers.Choice? {
        let isHasty: Bool = configuration.planted.contains(.joinsFirstCluster)
        return offers.choice(
            of: me, listed: isHasty ? [] : others, linked: Set(linked.keys),
            hasListened: ticks >= OldCopyGuard.listeningTicks)
    }

    private mutating func offered(_ record: FoundingRecord, by node: NodeID, into actions: inout [Action]) {
        if let founded = facts.founded, founded.clusterID != record.clusterID {
            return actions.append(.disconnect(node))
        }
        offers.offered(record, by: node)
        guard facts.founded == nil, saving == nil else { return }
        if record == facts.promised { adopt(record, into: &actions) } else { choose(into: &actions) }
    }

    private mutating func choose(into actions: inout [Action]) {
        guard facts.founded == nil, saving == nil, case .join(let record)? = choice else { return }
        adopt(record, into: &actions)
    }

    private mutating func adopt(_ record: FoundingRecord, into actions: inout [Action]) {
        let own = record.members.first { $0.node == me }
        if let own, own.store != facts.store {
            // This node's disk was lost or set aside. It has no vote until the leaders have refilled it.
            report(
                "the cluster \(record.clusterID) knows \(me) with another store (\(own.store)): this data directory is "
                    + "blank, so this node joins as a learner and is filled",
                blankIn: record.clusterID, into: &actions)
        }
        facts.founded = record
        saveAdopted(record, into: &actions)
    }

    /// A newer ring may come during the sync. Nobody sends it twice, and without it the node might never be filled: the
    /// ring says whether snapshots may be asked for.
    private mutating func saveAdopted(_ record: FoundingRecord, into actions: inout [Action]) {
        facts.ring = offers.ring(of: record.clusterID)
        save(into: &actions) { founding, actions in
            guard founding.facts.ring == founding.offers.ring(of: record.clusterID) else {
                return founding.saveAdopted(record, into: &actions)
            }
            // Nodes of other clusters must go, and blank ones must learn which cluster this node has chosen.
            let others: [NodeID] = founding.linked.filter { $0.value.clusterID != record.clusterID }.keys.sorted()
            if record != founding.facts.promised { actions += others.map(Action.disconnect) }
            founding.announce(record, into: &actions)
        }
    }

    // MARK: Both

    private mutating func announce(_ record: FoundingRecord, into actions: inout [Action]) {
        guard !announced else { return }
        announced = true
        actions.append(.founded(record))
    }

    private mutating func save(
        into actions: inout [Action], then: @escaping @Sendable (inout Founding, inout [Action]) -> Void
    ) {
        saving = then
        actions.append(.save(facts))
    }

    private mutating func report(_ line: String, blankIn cluster: UUID128? = nil, into actions: inout [Action]) {
        guard reported.count < 64, reported.insert(line).inserted else { return }
        actions.append(cluster.map { .reportBlank(line, clusterID: $0) } ?? .report(line))
    }
}
