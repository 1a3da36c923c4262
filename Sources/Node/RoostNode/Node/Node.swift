import Logging
import RoostChat
import RoostCore
package import RoostStorageAPI

/// This process as a member of the cluster. It owns the parts that do its work, and routes between them: frames in
/// `Node+Peers`, devices that come and go in `Node+Devices`, and time in `Node+Turn`.
///
/// All actors of a node share one executor and call each other synchronously. Frames, writes and proposals are
/// collected during a turn and go out in `endTurn`: one batch per peer, one append per partition and one flush per
/// socket, however many events the turn handled.
package actor Node: CoreActor {
    package nonisolated let context: NodeContext
    package nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    nonisolated let handle: ActorHandle<Node>
    let life: NodeLife
    var recent = RecentActivity()
    var lagDetector: LagDetector
    let startup: Startup
    let departure: Departure
    package let signing: SigningKeys
    let tracer: Tracer
    /// Nil if there is no admin port.
    var statusWriters: [StatusKind: StatusWriter] = [:]
    let features: NodeFeatures

    // Other nodes.
    let links: Links
    let gossip: Gossip
    let ring: RingKeeper
    let clock: ClusterClock
    let leaders: LeaderCalls

    // Users and their devices.
    let users: Users
    let entrance: Entrance
    let isolation: Isolation
    let streams: IncomingStreams
    let acks: Acknowledgements
    let watchers: Watchers
    var recentPeople = RecentPeople()

    // Partitions.
    let replicas: Replicas
    let spares: Spares
    let keeper: ReplicaKeeper
    let mover: ReplicaMover
    let fitness: Fitness
    let oldCopyGuard: OldCopyGuard
    /// Whom the partitions that this node leads stream to.
    var subscriptions = SubscriptionTable()
    /// Whether this node has become a leader since it last sent the status of its streams.
    var hasNewLeadership: Bool = false

    // The disk.
    let writer: Writer
    let disk: DiskMonitor
    let repairs: Repairs
    let scrub: Scrub
    let indexer: Indexer

    /// The caller has already raised the epoch in `facts` and synced it.
    package init(
        context: NodeContext, facts: NodeFacts, seed: UInt64, onLeft: @escaping @Sendable () -> Void = {},
        onFailure: @escaping @Sendable (String) -> Void
    ) {
        self.context = context
        let members = RingKeeper.members(facts, context.configuration)
        lagDetector = LagDetector(electionMilliseconds: context.configuration.timing.electionMilliseconds)
        life = NodeLife(context: context, facts: facts, seed: seed, onFailure: onFailure)
        handle = life.handle
        links = Links(life, to: members.map(\.node))
        clock = ClusterClock(context, links)
        tracer = Tracer(life, links)
        users = Users(life)
        replicas = Replicas(life)
        spares = Spares(life, links)
        fitness = Fitness(context, links, replicas)
        writer = Writer(life, replicas)
        disk = DiskMonitor(life, replicas, writer)
        indexer = Indexer(life, writer)
        let witnesses: Witnesses = Witnesses(life, links, replicas)
        streams = IncomingStreams(life, links, users, tracer, witnesses)
        acks = Acknowledgements(life, links, streams)
        leaders = LeaderCalls(life, links, streams, replicas, witnesses)
        startup = Startup(life, links, streams, replicas)
        gossip = Gossip(life, links, replicas, users, seeds: members)
        entrance = Entrance(life, users, gossip, clock)
        isolation = Isolation(life, links, users)
        watchers = Watchers(life, users, gossip, leaders)
        signing = SigningKeys(life, links, leaders, replicas, gossip)
        ring = RingKeeper(life, links, gossip, leaders, replicas)
        oldCopyGuard = OldCopyGuard(life, links, replicas, ring)
        repairs = Repairs(life, links, replicas, writer, ring)
        keeper = ReplicaKeeper(life, links, replicas, writer, ring, repairs, fitness, leaders)
        mover = ReplicaMover(life, links, replicas, ring, gossip, fitness)
        scrub = Scrub(life, replicas, writer, repairs, keeper)
        departure = Departure(life, links, replicas, users, entrance, gossip, acks, ring, onLeft: onLeft)
        features = NodeFeatures(
            FeatureParts(
                life: life, clock: clock, links: links, streams: streams, leaders: leaders, replicas: replicas,
                users: users))
        handle.target = self
    }

    package func start() {
        context.storage.onStall(writer.callback { $0.stalled($1) })
        startup.start()
        gossip.start()
        scheduleTick(1)
    }

    func founded(_ record: FoundingRecord) {
        ring.founded(record)
        if !life.hasFailed { keeper.start(record) }
    }

    /// Ends all timers and breaks the cycles: nothing is called back after it.
    package func stop() {
        life.stop()
        statusWriters = [:]
        for feature in features.all { feature.stop() }
        entrance.endWaiting()
        replicas.stop()
        spares.stop()
        gossip.stop()
        watchers.stop()
        acks.stop()
        writer.stop()
        links.stop()
        users.stop()
        leaders.stop()
        life.phase = .draining
        startup.endWaiting()
        departure.endWaiting()
        handle.target = nil
    }

    // MARK: What replicas report

    /// Raft names the leader, or knows of none.
    func leaderChanged(_ partition: PartitionID, term: UInt64, leader: NodeID?) {
        guard let leader else { return streams.leaderUnknown(of: partition) }
        if leader == context.id { hasNewLeadership = true }
        if streams.leaderKnown(leader, of: partition, term: term) { leaders.resend(of: partition) }
    }

    /// Handles the failure of a read or a retryable write. Repairs damage if possible, and exits otherwise.
    func storageFailed(_ error: StoreError, doing what: String) {
        switch error {
        case .full(let detail): context.logger.warning("\(what): \(detail); trying again")
        case .damagedEntry(let damage): repairs.damaged(damage)
        case .damagedState(let partition, let text): keeper.rebuildState(of: partition, because: text)
        case .corrupt(let detail): life.condemn("\(what): \(detail)")
        case .internalError(let detail): writer.internalError("\(what): \(detail)")
        case .failed(let detail):
            life.fail(
                "\(what): \(detail). The state of the disk is unknown: check the disk, then start this node again")
        }
    }

    /// Works out what this node should not lead.
    func reviewFitness() {
        let rebuilt = keeper.takeRebuilt()
        let unfit = Set(repairs.overdue).union(keeper.rebuilding.keys).union(keeper.refills.partitions)
            .union(keeper.quarantine.partitions).union(lagDetector.isLagging ? context.allPartitions : []).sorted()
        let own = Unfitness(isFull: writer.isFull, isStalled: disk.isStalled, partitions: unfit, unfilled: unfilled)
        fitness.announce(own, rebuilt: rebuilt)
    }

    /// A replica is not filled until what features keep beside it is here too.
    var unfilled: Int { features.all.reduce(mover.unfilled) { max($0, $1.unfilledPartitions) } }
}
