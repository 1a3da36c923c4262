internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// A local replica: a Raft group, its state machine and, on the leader, the streams to the nodes.
///
/// It feeds events to the machines and performs their actions synchronously. Storage results return as events. The node
/// collects outgoing frames and sends them at the end of the turn.
actor Partition: CoreActor {
    nonisolated let context: NodeContext
    nonisolated let id: PartitionID
    nonisolated let me: RaftPeer
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }
    /// Its owner; the node ends the cycle when it stops.
    nonisolated let node: Node
    nonisolated let handle = ActorHandle<Partition>()

    var raft: RaftGroup
    var state: PartitionState
    let tables: StoredState
    var hlc: HybridLogicalClock
    var actions: [RaftGroup.Action] = []
    var alarm = Alarm()
    /// Whether the node will visit it at the end of this turn.
    var isMarked = false

    // Proposals.
    var proposals = ProposalTable()
    var desk = ChangeDesk()

    // Reads.
    var reads = ProofQueue()
    /// Reads that are being served.
    var underway: Set<ReadOrigin> = []
    /// Counts the steps of all reads. A session's generation is the count at which it was granted.
    var readSteps: UInt64 = 0

    var loads = Loads()
    var openReads = OpenReads()
    var freshness = ReplicaFreshness()
    var appliedTimes = AppliedTimes()

    /// Spares most lookups of message ids.
    let filter: MessageFilter

    /// Of the entries that are being applied.
    var output = ApplyOutput()
    var seqs: SeqCheck = SeqCheck()
    var rows: RowBacklog
    /// The last log entry that was submitted for a lazy sync.
    var waitingEntry: UInt64 = 0
    /// A retired replica sends and writes nothing.
    private(set) var isRetired = false
    /// Its state is void: it is about to be retired, or waits for a snapshot.
    var isAbandoned: Bool

    // Empty unless this leads.
    var streams: LeaderStreams
    var stepAlarm = Alarm()
    var openings = OpeningQueue()
    var news: NewsProgress

    /// Those of the last term in which this led.
    var duties: [any AnyAssignment] = []
    let dutySeed: UInt64
    /// Kept until the next leader is known.
    var cursors = PendingCursors()

    init(
        id: PartitionID, me: RaftPeer, founding: RaftConfiguration, restored: RestoredPartition, node: Node,
        context: NodeContext, seed: UInt64
    ) {
        self.id = id
        self.me = me
        self.node = node
        self.context = context
        let limits = context.configuration.limits
        var stateLimits = StateLimits(
            partitions: context.configuration.partitions, members: limits.maxMembers,
            conversationsPerUser: limits.maxConversationsPerUser, devicesPerUser: limits.maxDevicesPerUser,
            deviceExpiry: limits.deviceExpiry)
        stateLimits.planted = context.configuration.planted
        stateLimits.rowsAtOnce = context.configuration.rowsAtOnce
        // A change takes about 65 bytes, so the journals together take up to about half of what the caches may.
        stateLimits.journalCapacity = max(
            16, context.configuration.durability.cacheBytes / 256 / max(1, context.configuration.partitions))
        stateLimits.cluster = node.onCore { $0.ring.record?.clusterID } ?? .zero
        let tables = StoredState(context.storage.store, partition: id) {
            context.counters.stateRowsRead.increment(by: UInt64($0))
        }
        self.tables = tables
        isAbandoned = restored.lacksState
        state =
            restored.lacksState
            ? PartitionState(partition: id, limits: stateLimits)
            : PartitionState(partition: id, limits: stateLimits, restoring: restored.state, source: tables)
        let termRuns = restored.termRuns.map { RaftTermRun(firstIndex: $0.firstIndex, term: $0.term) }
        let baseRun = RaftTermRun(firstIndex: restored.base.index, term: restored.base.term)
        state.storeJournal(terms: restored.base.terms + [baseRun] + termRuns)
        hlc = HybridLogicalClock(last: restored.state.lastStamp)
        let shares = max(1, context.configuration.partitions)
        filter = MessageFilter(
            capacity: max(64, 32_768 / shares), budget: context.filterBudget, known: context.storage.store)
        rows = RowBacklog(writtenThrough: restored.state.appliedIndex)
        appliedTimes.note(restored.state.appliedIndex, now: context.clock.now())
        dutySeed = seed
        news = NewsProgress(after: restored.state.appliedIndex)
        streams = LeaderStreams(maxContent: limits.maxContent)
        let configurations =
            [RaftConfigurationRecord(founding: founding)]
            + restored.configurations.compactMap(RaftConfigurationRecord.init)
        var options = RaftOptions()
        options.planted = context.configuration.planted
        let timing = context.configuration.timing
        options.electionTimeout = UInt64(timing.electionMilliseconds) * 1_000_000
        options.heartbeatInterval = UInt64(timing.raftHeartbeatMilliseconds) * 1_000_000
        // A node's caches together stay within 32 MiB, however many partitions there are.
        let share = (32 << 20) / max(1, context.configuration.partitions)
        options.cacheBytes = max(128 << 10, share)
        // Keeps the appends of all partitions to one node within the link's queue.
        options.maxInflightBytes = max(1 << 20, share)
        options.hibernateAfter = UInt64(timing.hibernateMilliseconds) * 1_000_000
        options.followerBatch = 32
        options.drawsTerms = !options.planted.contains(.historiesNotCompared) && !options.planted.contains(.votesTwice)
        options.quickCommit = timing.sparePatience / 2
        raft = RaftGroup(
            id: id, me: me,
            restored: RaftRestored(
                hardState: restored.hardState, base: restored.base, configurations: configurations,
                lastIndex: restored.lastIndex, termRuns: termRuns,
                appliedIndex: state.appliedIndex, lacksState: restored.lacksState),
            options: options, now: context.clock.now(), seed: seed)
        handle.target = self
    }

    /// One that lacks state leads its Raft group only to hand it over.
    var isLeader: Bool { raft.role == .leader && !raft.lacksState }

    /// Starts the timers; called once.
    func start() {
        reschedule()
    }

    func stop() {
        handle.target = nil
        alarm.cancel()
        _ = reads.takeAll()
        duties.removeAll()
        _ = rows.takeWaiters { _ in true }
    }

    /// Stops this replica while the node keeps running: steps down and fails everything that waits.
    func retire() {
        receive(.fitness(false))
        receive(.stepDown)
        endStreams()
        failWaiting()
        for read in reads.takeAll() { fail(read) }
        let waiters = rows.takeWaiters { _ in true }
        stop()
        isRetired = true
        freeAside(state.heavyConversations)
        for waiter in waiters { waiter.failed?(self) }
    }

    /// The disk is full. Fails reads that wait for unwritten rows, so that they go to another replica.
    func storageFull() {
        receive(.storageFull)
        for waiter in rows.takeWaiters(where: { $0.failed != nil }) { waiter.failed?(self) }
    }
}
