import DequeModule
import Logging
import NIOCore
import RoostCluster
import RoostConsensus
import RoostModel
import RoostProtocol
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
    /// Nil in simulations, which have the records of files but not their bytes.
    var fileHost: (any FileHost)?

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
    /// The webhooks that have a feed in each partition.
    nonisolated let hooks: [HookConfig]
    var webhookActivity = WebhookActivity()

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
    var openings: StreamOpenings
    var acks = AckBuffer()
    var ackAlarm = Alarm()
    var push = PushState()

    // The turn.
    private var turn = Turn()
    var writes = WriteBacklog()
    var retryAlarm = Alarm()
    private var stateAlarm = Alarm()
    private var tickTimer: (any ScheduledTimer)?
    private var ticks: UInt64 = 0
    private var tickDue: UInt64 = 0
    private(set) var isStopped = false

    struct SessionEntry: Sendable {
        var session: Session
        /// Partitions that have not answered its open yet.
        var unanswered: PartitionSet
    }

    /// What has something to send, to propose or to write when the turn ends.
    private struct Turn {
        var isScheduled = false
        var peers: [PeerQueue] = []
        var partitions: [Partition] = []
        var sessions: [Session] = []
        /// Partitions whose state rows are not with the writer yet.
        var unflushed: Set<PartitionID> = []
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
        hooks = configuration.hooks.filter(\.followsLog)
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
        deliveries = BucketTable(RateLimit(configuration.limits.deliveriesPerSecondUser, atOnce: 1))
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
        fileHost = nil
        emptyEntrance()
        push.sender = nil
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

    // MARK: The turn

    func needTurn() {
        guard !turn.isScheduled else { return }
        turn.isScheduled = true
        context.clock.soon { self.onCore { $0.endTurn() } }
    }

    func mark(_ partition: Partition) {
        guard partition.onCore({ !exchange(&$0.isMarked, with: true) }) else { return }
        turn.partitions.append(partition)
        needTurn()
    }

    func mark(_ session: Session) {
        turn.sessions.append(session)
        needTurn()
    }

    func mark(_ peer: PeerQueue) {
        turn.peers.append(peer)
        needTurn()
    }

    /// Calls `completion` once the write is synced. If its outcome is unknown, the process exits instead.
    func write(
        _ write: PartitionWrite, _ urgency: PendingWrite.Urgency, completion: @escaping @Sendable () -> Void
    ) {
        writes.add(PendingWrite(write, urgency) { _ in completion() })
        if !writes.isEmpty { needTurn() }
    }

    /// Sends everything collected in this turn. Frames to this node are handled at once and may cause more work, for up
    /// to 8 rounds. The rest waits for the next turn.
    private func endTurn() {
        var rounds = 0
        while rounds < 8 {
            rounds += 1
            if !openings.sessions.isEmpty { openGathered() }
            let touched = exchange(&turn.partitions, with: [])
            for partition in touched {
                let hasRowsDue = partition.onCore {
                    $0.isMarked = false
                    $0.flushProposals()
                    return $0.hasRowsDue
                }
                if hasRowsDue { turn.unflushed.insert(partition.id) }
            }
            guard let own = peers[me], let place = turn.peers.firstIndex(where: { $0 === own }) else { break }
            turn.peers.remove(at: place)
            let frames = own.onCore { $0.takeForSelf() }
            receive(frames, from: me)
        }
        turn.isScheduled = false
        submitWrites()
        let out = exchange(&turn.peers, with: [])
        for peer in out where peer.id != me { flush(peer) }
        for peer in out where peer.id == me { turn.peers.append(peer) }
        let sessions = exchange(&turn.sessions, with: [])
        for session in sessions { session.onCore { $0.flush() } }
        if !turn.peers.isEmpty || !turn.partitions.isEmpty || !turn.sessions.isEmpty || !writes.isEmpty { needTurn() }
        scheduleStateFlush()
        trimCachesIfGrown()
    }

    private func flushStates() {
        guard !turn.unflushed.isEmpty else { return }
        for id in turn.unflushed.sorted() { partitions[id]?.onCore { $0.flushState(urgent: false) } }
        turn.unflushed.removeAll(keepingCapacity: true)
    }

    /// State rows share a transaction with log entries if there are any, and otherwise wait a little.
    private func submitWrites() {
        guard !writes.isEmpty else { return }
        flushStates()
        context.storage.submit(
            writes.take().map { made in
                var write = made
                write.completion = { [weak self] result in self?.onCore { $0.written(made, result) } }
                return write
            })
    }

    private func scheduleStateFlush() {
        guard !turn.unflushed.isEmpty, !stateAlarm.isSet else { return }
        stateAlarm.set(context.clock.now() + 20_000_000, context.clock) { [weak self] in
            self?.onCore {
                $0.stateAlarm.hasRung()
                $0.flushStates()
                $0.submitWrites()
            }
        }
    }

    // MARK: Housekeeping

    /// Every 100 ms.
    private func scheduleTick() {
        tickDue = context.clock.now() + 100_000_000
        tickTimer = schedule(afterMilliseconds: 100) {
            $0.tick()
            $0.scheduleTick()
        }
    }

    /// Spreads work over the ticks, so that each partition has its turn once in `period` of them.
    func partitionsDue(at tick: UInt64, period: UInt64) -> [Partition] {
        stride(from: Int(tick % period), to: sortedPartitions.count, by: Int(period)).map { sortedPartitions[$0] }
    }

    private func tick() {
        ticks += 1
        feelLag(since: tickDue)
        retryCalls()
        sendHeartbeats()
        if !hooks.isEmpty { for partition in sortedPartitions { partition.onCore { $0.tendFeeds() } } }
        if ticks % 5 == 0 { reopenStreams() }
        if ticks % UInt64(max(1, configuration.timing.streamStatusMilliseconds / 100)) == 0 { sendStreamStatus() }
        if ticks % 20 == 0 { balanceLeaders() }
        if ticks % 5 == 0, phase == .draining { handOverLeaderships() }
        if ticks % 10 == 0 {
            watchClocks()
            tendSigningKeys()
            askForRemovals()
        }
        if phase == .starting { checkServing() }
        if ticks % 50 == 0 { tellWaiting() }
        if ticks % 5 == 0 {
            ensureSigningKey()
            ensureRing()
            announceOwn()
            mendReplicas()
            leaveOn()
        }
        sweepDevices(tick: ticks)
        tickPush(ticks)
        trimCaches(tick: ticks)
        if ticks % 5 == 0 { tickRepairs() }
        if ticks % 10 == 0 {
            scrubOn()
            indexOn(second: ticks / 10)
        }
        // Each once a second.
        for partition in partitionsDue(at: ticks, period: 10) {
            partition.onCore {
                $0.sweepExpired()
                $0.sweepDeletedAccounts()
                $0.sweepFiles()
                $0.flushState(urgent: false)
            }
        }
        // One partition after the other.
        let led = sortedPartitions
        if !led.isEmpty { led[Int(ticks % UInt64(led.count))].onCore { $0.sweepRetention() } }
    }
}
