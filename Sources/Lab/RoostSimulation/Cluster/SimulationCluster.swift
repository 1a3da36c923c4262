package import Logging
internal import RoostChat
package import RoostCore
package import RoostNode
package import RoostStorage

/// Whole nodes, actors included, in one process on one seed: started, killed, stopped and started again on the same
/// disks.
package final class SimulationCluster: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    package struct Running {
        package var node: Node
        package var clock: SimulationClock
        package var storage: SimulationStorage
        package var gate: SimulationGate
        /// The reason that the process gave for exiting.
        package var failure: String?
    }

    package let executor: SimulationExecutor
    package let network: SimulationNetwork
    package let features: SimulatedFeatures
    /// As founded.
    package let configuration: ClusterConfig
    /// What an operator has asked for last.
    package internal(set) var wantedReplication: Int
    /// The fewest and the most copies that a partition may have: one number, unless that is being changed.
    var replication: ClosedRange<Int>
    /// Whether an operator's command may still be moving replicas.
    var isChanging = false
    /// The nodes that are there or will be again, in the order of their founding and joining.
    package private(set) var nodeIDs: [NodeID]
    private var joining: Set<NodeID> = []
    /// Nodes that were asked to leave, or whose removal was asked for.
    var leavers: Set<NodeID> = []
    /// Operator requests that are still being retried.
    var deedsUnderWay = 0
    /// How many nodes there ever were.
    package private(set) var nodesEver: Int
    private var machines: [NodeID: SimulationMachine] = [:]
    private var sessions: [NodeID: [SimulationSession]] = [:]
    package private(set) var running: [NodeID: Running] = [:]
    /// Each node's store id; nil if its disk is blank or will be set aside.
    package private(set) var stores: [NodeID: StoreID] = [:]
    /// The reasons for unexpected exits.
    package private(set) var failures: [String] = []
    /// Nodes with a damaged table. One that hits it during a write exits, and rebuilds at its next start.
    package var damagedTables: Set<NodeID> = []
    /// Why nodes ended whose database is to be set aside; they start again blank.
    package private(set) var condemned: [NodeID: String] = [:]
    private let logger: Logger
    /// The highest protocol version that each node speaks from its next start on.
    package var builds: [NodeID: UInt16] = [:]
    /// A line of everything that happens, where it is wanted.
    package var trace: ((String) -> Void)? {
        didSet { network.trace = trace.map { trace in { [executor] in trace("\(executor.stamp) \($0)") } } }
    }
    /// Everything that is synced at a node, when it is.
    package var onSynced: ((NodeID, [PartitionWrite]) -> Void)?
    /// A node begins with a disk, blank or not.
    package var onStart: ((NodeID, StoreID, _ isBlank: Bool) -> Void)?
    /// A node is gone permanently, and its disk with it.
    package var onGone: ((NodeID) -> Void)?

    package init(
        seed: UInt64, nodes: Int, replication: Int? = nil, partitions: Int = 4,
        configure: (inout ClusterConfig) -> Void = { _ in },
        logger: Logger = Logger(label: "simulation") { _ in SwiftLogNoOpLogHandler() }
    ) throws {
        executor = SimulationExecutor(seed: seed)
        network = SimulationNetwork(executor: executor)
        features = SimulatedFeatures(executor: executor)
        self.logger = logger
        let list = (1...nodes).map { Self.node(NodeID("node-\($0)"), number: $0) }
        var configuration = ClusterConfig(
            cluster: "simulated", replication: replication ?? min(3, nodes), partitions: partitions, nodes: list)
        // Indexing is slow, so only tests of search enable it.
        configuration.searches = false
        configure(&configuration)
        self.configuration = configuration
        wantedReplication = configuration.replication
        self.replication = configuration.replication...configuration.replication
        nodeIDs = list.map(\.id)
        nodesEver = nodes
        for node in list { machines[node.id] = try SimulationMachine(executor: executor) }
    }

    private static func node(_ id: NodeID, number: Int) -> ClusterConfig.Node {
        ClusterConfig.Node(
            id: id, host: "127.0.0.1", clientPort: 8_000 + number, peerPort: 7_000 + number,
            adminPort: 9_000 + number, dataDirectory: "/")
    }

    /// Of the node: that of the founding, and its own entry if it joined later.
    func configuration(of id: NodeID, isBlank: Bool = false) -> ClusterConfig {
        var own = configuration
        // The file of a lone founder is kept up to date, or it would found another cluster after losing its disk.
        for listed in own.nodes.count == 1 ? nodeIDs + [id] : [id] where own.node(listed) == nil {
            if let number = machines[listed]?.number { own.nodes.append(Self.node(listed, number: number)) }
        }
        // A blank node has only its file to find the cluster by.
        if isBlank {
            own.nodes = nodeIDs.compactMap { node in
                own.node(node) ?? machines[node].map { Self.node(node, number: $0.number) }
            }
        }
        own.speaks = builds[id] ?? own.speaks
        return own
    }

    // MARK: Processes

    package func startAll() throws { for id in nodeIDs { try start(id) } }

    package func start(_ id: NodeID) throws {
        guard running[id] == nil, var machine = machines[id] else { return }
        try machine.replaceCondemnedDisk()
        let gate = SimulationGate(executor: executor)
        let clock = SimulationClock(
            executor: executor, gate: gate, drift: machine.drift, wallOffset: machine.wallOffset)
        let storage = SimulationStorage(database: machine.disk, executor: executor, gate: gate)
        storage.change(machine.behaviour)
        storage.onSynced = { [weak self] in self?.onSynced?(id, $0) }
        let seed = executor.generator.next()
        let (facts, isBlank) = try machine.beginLife(at: clock.wall(), planted: configuration.planted)
        machines[id] = machine
        let own = configuration(of: id, isBlank: facts.founded == nil)
        stores[id] = facts.store
        note("\(id) starts, store \(facts.store), epoch \(facts.epoch)")
        onStart?(id, facts.store, isBlank)
        let secrets = SecretBytes(seed: seed)
        let context = NodeContext(
            configuration: own, id: id, clock: clock, transport: network.transport(of: id),
            storage: storage, logger: logger, userID: { UserID(foldedUsername: $0.lowercased()) },
            secretBytes: { secrets.take($0) }, executor: executor, checkIsOnCore: executor.checkIsolated)
        let node = Node(
            context: context, facts: facts, seed: seed, onLeft: { [weak self] in self?.left(id) },
            onFailure: { [weak self] in self?.ended(id, $0) })
        running[id] = Running(node: node, clock: clock, storage: storage, gate: gate)
        executor.perform {
            features.connect(node, clock: clock)
            node.assumeIsolated { $0.start() }
            network.attach(id, node)
        }
    }

    /// The process exits by itself. That is expected only after an injected disk fault.
    private func ended(_ id: NodeID, _ line: String) {
        guard var life = running[id], life.failure == nil else { return }
        life.failure = line
        running[id] = life
        note("\(id) ends: \(line)")
        // It was killed when it had just left, and learns so when it is started again.
        if leavers.contains(id), line.contains("removed from the cluster") { return left(id) }
        if machines[id]?.disk.condemned != nil {
            condemned[id] = line
            stores[id] = nil
        } else if life.storage.failures == 0,
            !(damagedTables.contains(id) && line.contains("the next start rebuilds the tables"))
        {
            failures.append("\(id): \(line)")
        }
        let node = life.node
        executor.schedule(after: 0) { [weak self] in
            if self?.running[id]?.node === node { self?.kill(id) }
        }
    }

    /// As kill -9: what was not synced is forgotten, nobody is told but by broken links.
    package func kill(_ id: NodeID) {
        guard let life = running.removeValue(forKey: id) else { return }
        note("\(id) is killed")
        machines[id]?.behaviour = life.storage.behaviour
        life.storage.crash()
        life.gate.close()
        executor.perform {
            network.detach(id)
            life.node.assumeIsolated { $0.stop() }
            for session in sessions.removeValue(forKey: id) ?? [] { session.lost() }
        }
    }

    /// The node's data is gone permanently; it comes back blank.
    package func wipe(_ id: NodeID) throws {
        kill(id)
        note("\(id) loses its disk")
        try machines[id]?.wipe(planted: configuration.planted)
        stores[id] = nil
    }

    /// The disk that was replaced last is put back, and the present one kept; false if there is none, or nothing on it.
    package func exchangeDisk(_ id: NodeID) throws -> Bool {
        guard try machines[id]?.hasOtherDisk() == true else { return false }
        kill(id)
        note("\(id) gets its other disk")
        machines[id]?.exchangeDisk()
        try start(id)
        return true
    }

    /// A copy of what the node has synced, as a snapshot of its machine would have it.
    package func copyOfDisk(_ id: NodeID) throws -> SQLiteStore? { try machines[id]?.copyOfDisk() }

    /// Stops the node, and replaces its data directory.
    package func putBack(_ copy: SQLiteStore, at id: NodeID) {
        kill(id)
        note("\(id) gets an old copy of its disk")
        machines[id]?.putBack(copy)
    }

    /// The databases of all nodes, and those that they have set aside.
    package var allDisks: [SQLiteStore] { nodeIDs.flatMap { machines[$0].map { $0.setAside + [$0.disk] } ?? [] } }

    // MARK: Membership

    /// False if the node is there already.
    func prepareToJoin(_ id: NodeID) throws -> Bool {
        guard !nodeIDs.contains(id), joining.insert(id).inserted else { return false }
        nodesEver += 1
        machines[id] = try SimulationMachine(executor: executor, number: nodesEver)
        return true
    }

    func isJoining(_ id: NodeID) -> Bool { joining.contains(id) }
    var isAnybodyJoining: Bool { !joining.isEmpty }

    func joined(_ id: NodeID, _ grant: JoinGrant) throws {
        joining.remove(id)
        nodeIDs.append(id)
        try machines[id]?.join(with: grant)
        try start(id)
    }

    /// It has left, and its process ends.
    private func left(_ id: NodeID) {
        executor.schedule(after: 0) { [weak self] in
            self?.kill(id)
            self?.note("\(id) has left")
            self?.gone(id)
        }
    }

    /// The node will not come back.
    func gone(_ id: NodeID) {
        nodeIDs.removeAll { $0 == id }
        machines[id] = nil
        onGone?(id)
    }

    /// As `roost recover --unsafe --from`, on nodes that do not run.
    @discardableResult
    package func recover(from ids: [NodeID], prefersSetAside: Bool = false) throws -> UnsafeRecovery {
        let disks = ids.compactMap { id in running[id] == nil ? machines[id].map { (id: id, disk: $0.disk) } : nil }
        let surveys = try disks.compactMap { id, disk in
            try SurvivorSurvey(node: id, facts: try disk.loadFacts(), nonce: executor.generator.next()) {
                partition throws(StoreError) in try disk.loadPartition(partition)
            }
        }
        guard surveys.count == ids.count else { throw UnsafeRecovery.Refusal.blank }
        let plan = try UnsafeRecovery(surveys, prefersSetAside: prefersSetAside)
        for (id, disk) in disks {
            guard let facts = try disk.loadFacts() else { continue }
            try disk.saveFacts(plan.facts(facts))
            try disk.commit(plan.writes(of: id))
        }
        return plan
    }

    /// As SIGSTOP.
    package func pause(_ id: NodeID) {
        guard let life = running[id], !life.gate.isPaused else { return }
        note("\(id) stands still")
        life.gate.pause()
        network.freeze(id)
    }

    /// As SIGCONT.
    package func resume(_ id: NodeID) {
        guard let life = running[id], life.gate.isPaused else { return }
        note("\(id) goes on")
        // What other nodes sent comes before its timers, or after.
        let linksFirst = executor.random(0...1) == 0
        if linksFirst { network.thaw(id) }
        life.gate.resume()
        if !linksFirst { network.thaw(id) }
    }

    package func isPaused(_ id: NodeID) -> Bool { running[id]?.gate.isPaused ?? false }

    // MARK: Machines

    /// From its next start on, in parts per million.
    package func setDrift(_ id: NodeID, _ drift: Int) { machines[id]?.drift = drift }

    /// The wall clock is set, in microseconds from the true time.
    package func setWallOffset(_ id: NodeID, _ offset: Int64) {
        note("\(id): wall clock off by \(offset / 1_000_000) s")
        machines[id]?.wallOffset = offset
        running[id]?.clock.wallOffset = offset
    }

    package func changeDisk(_ id: NodeID, _ change: (inout DiskBehaviour) -> Void) {
        var behaviour = running[id]?.storage.behaviour ?? machines[id]?.behaviour ?? DiskBehaviour()
        change(&behaviour)
        machines[id]?.behaviour = behaviour
        running[id]?.storage.change(behaviour)
    }

    /// The database of a node, running or not.
    package func disk(of id: NodeID) -> SQLiteStore? { machines[id]?.disk }

    /// Sessions at a node end with it.
    package func register(_ session: SimulationSession, at node: NodeID) {
        sessions[node, default: []].removeAll { $0.closeCode != nil }
        sessions[node, default: []].append(session)
        session.node = node
    }

}

private final class SecretBytes: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    private var generator: SeededGenerator
    init(seed: UInt64) { generator = SeededGenerator(seed: seed) }
    func take(_ count: Int) -> [UInt8] { (0..<count).map { _ in UInt8(truncatingIfNeeded: generator.next()) } }
}
