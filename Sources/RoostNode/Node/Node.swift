import DequeModule
import Logging
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
package import RoostStorage

/// This process as a member of the cluster. It owns the links, partitions and sessions, and routes between them.
///
/// All actors of a node share one executor and call each other synchronously. Frames, writes and proposals are
/// collected during a turn and go out in `endTurn`: one batch per peer, one append per partition and one flush per
/// socket, however many events the turn handled.
package actor Node: CoreActor {
    package nonisolated let context: NodeContext
    nonisolated let me: NodeID
    package nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    // Identity.
    var facts: NodeFacts
    var founding: Founding
    var record: FoundingRecord?
    var phase: NodeView.Phase = .founding
    var startup = Startup()
    var drainState = DrainState()
    var failure: String?
    let onFailure: @Sendable (String) -> Void
    /// Called once when this node has left the cluster: the process ends.
    let onLeft: @Sendable () -> Void
    var generator: SeededGenerator
    /// Nil if there is no admin port.
    var statusWriter: StatusWriter?
    package private(set) lazy var features = NodeFeatures(of: self)

    // The ring.
    /// The newest ring seen. Nil until the cluster is founded.
    var ring: Ring?
    /// For each partition, the nodes that should hold it according to the ring.
    var layout: [[NodeID]] = []
    /// Version of the peer protocol that all members speak.
    var spoken: UInt16 = 1
    var traces = TraceTable()
    var proposingRing = false
    var leaving = Leaving()

    // Others.
    var peers: [NodeID: PeerQueue] = [:]
    var neighbours: [NodeID: Neighbour] = [:]
    var linkNews = LinkNews.none
    var clocks: ClockWatch
    var swim: Swim
    var swimAlarm = Alarm()
    var presence: PresenceTable
    var presenceAlarm = Alarm()
    /// Whom the sessions here watch.
    var watch: PresenceWatch
    var watchAlarm = Alarm()

    // Partitions.
    var partitions: [PartitionID: Partition] = [:] {
        didSet { sortedPartitions = partitions.keys.sorted().compactMap { partitions[$0] } }
    }
    private(set) var sortedPartitions: [Partition] = []
    /// Whom the partitions that this node leads stream to.
    var subscriptions = SubscriptionTable()
    /// Each partition's leader and the state of its stream.
    var receivers: [StreamReceiver] = []
    var calls: CallTable
    package var signing = SigningKeys()
    var catchUp: CatchUpBudget
    var replicas = ReplicaWork()
    var repairs = RepairTable()
    var disk: DiskState
    var cache: CacheState

    // Sessions.
    var users: [UserID: UserSessions] = [:]
    /// By slot.
    var sessions: [UInt32: SessionEntry] = [:]
    /// In the order in which they are due. One queue costs less than a timer for each session.
    var heartbeats: Deque<(due: UInt64, slot: UInt32)> = []
    var sessionDigests = DigestHistory()
    var nextSlot: UInt32
    var entrance: Entrance
    /// Limits each user's fan-out in the partitions that this node leads.
    var deliveries: BucketTable<UserID>
    /// Limits what is read from the log for each user's sessions here.
    var backlogPace: BucketTable<UserID>
    var openings: StreamOpenings
    var acks = AckBuffer()
    var ackAlarm = Alarm()

    // The turn.
    var turn = Turn()
    var writes = WriteBacklog()
    var retryAlarm = Alarm()
    var stateAlarm = Alarm()
    var tickTimer: (any ScheduledTimer)?
    var ticks: UInt64 = 0
    var tickDue: UInt64 = 0
    var recent = RecentActivity()
    private(set) var isStopped = false

    struct SessionEntry: Sendable {
        var session: Session
        /// Partitions that have not answered its open yet.
        var unanswered: PartitionSet
    }

    /// The caller has already raised the epoch in `facts` and synced it.
    package init(
        context: NodeContext, facts: NodeFacts, seed: UInt64, onLeft: @escaping @Sendable () -> Void = {},
        onFailure: @escaping @Sendable (String) -> Void
    ) {
        self.context = context
        self.facts = facts
        self.onFailure = onFailure
        self.onLeft = onLeft
        let configuration = context.configuration
        me = context.id
        cache = CacheState(configuration)
        calls = CallTable(epoch: facts.epoch)
        openings = StreamOpenings(nextID: CallTable.firstID(epoch: facts.epoch))
        generator = SeededGenerator(seed: seed)
        // Start at a random slot, so that frames for sessions from before a restart miss the new ones.
        nextSlot = UInt32(truncatingIfNeeded: generator.next()) & 0x0fff_ffff
        founding = Founding(facts: facts, configuration: configuration, me: context.id, seed: generator.next())
        swim = Swim(
            me: context.id, epoch: facts.epoch, address: configuration.node(context.id)?.peerAddress ?? "",
            seeds: Self.members(facts, configuration), timing: SwimTiming(configuration.timing),
            now: context.clock.now(), seed: generator.next())
        var limits = PresenceLimits()
        limits.batchDelay = UInt64(configuration.timing.presenceBatchMilliseconds) * 1_000_000
        presence = PresenceTable(me: context.id, epoch: facts.epoch, limits: limits)
        entrance = Entrance(
            admission: SessionAdmission(
                perSecond: configuration.limits.maxSessionOpensPerSecond,
                devices: configuration.limits.maxDevicesPerUser,
                maxHold: UInt64(configuration.timing.httpTimeoutMilliseconds) * 500_000))
        let rate = configuration.limits.deliveriesPerSecondUser
        deliveries = BucketTable(RateLimit(rate))
        backlogPace = BucketTable(
            rate > 0 ? RateLimit(perSecond: UInt64(rate), atOnce: UInt64(DeliveryWindow.readLimit)) : nil)
        watch = Self.presenceWatch(configuration, now: context.clock.now())
        for node in Self.members(facts, configuration).map(\.node) + [me] {
            peers[node] = PeerQueue(id: node, context: context)
        }
        clocks = ClockWatch(bound: Int64(configuration.timing.clockBoundMilliseconds) * 1_000)
        catchUp = CatchUpBudget(bytesPerSecond: configuration.durability.catchUpBytesPerSecond)
        let begin = generator.next() % UInt64(max(1, configuration.partitions))
        disk = DiskState(scrubber: Scrubber(options: configuration.durability, begin: begin))
        receivers = Array(repeating: StreamReceiver(planted: configuration.planted), count: configuration.partitions)
    }

    var partitionCount: Int { receivers.count }

    package func start() {
        context.storage.onStall { [weak self] error in self?.onCore { $0.storageStalled(error) } }
        var actions: [Founding.Action] = []
        founding.start(into: &actions)
        perform(actions)
        rescheduleSwim()
        scheduleTick()
    }

    /// Ends all timers and breaks the cycles: nothing is called back after it.
    package func stop() {
        isStopped = true
        statusWriter = nil
        emptyEntrance()
        for feature in features.all { feature.stop() }
        for partition in partitions.values { partition.onCore { $0.stop() } }
        partitions.removeAll()
        swimAlarm.cancel()
        presenceAlarm.cancel()
        watchAlarm.cancel()
        ackAlarm.cancel()
        retryAlarm.cancel()
        stateAlarm.cancel()
        tickTimer?.cancel()
        peers.removeAll()
        sessions.removeAll()
        users.removeAll()
        turn = Turn()
        for id in calls.calls.keys.sorted() { calls.remove(id)?.completion(.unavailable) }
        phase = .draining
        let waiting = startup.waiters + drainState.waiters
        startup.waiters.removeAll()
        drainState.waiters.removeAll()
        for waiter in waiting { waiter() }
    }

    /// Ends the process, because the disk or the log can no longer be trusted.
    func fail(_ line: String) {
        // Storage errors during shutdown are expected.
        guard failure == nil, !isStopped else { return }
        failure = line
        onFailure(line)
    }
}
