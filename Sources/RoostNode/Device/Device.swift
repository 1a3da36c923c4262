import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// One connected device of a user. It owns its session: it checks what the client sends, proposes it in order, and
/// writes what the delivery window lets through.
actor Device: CoreActor {
    nonisolated let context: NodeContext
    nonisolated let node: Node
    nonisolated let user: User
    nonisolated let slot: UInt32
    nonisolated let session: SessionID
    nonisolated let grant: SessionGrant
    nonisolated let request: SessionRequest
    /// It was opened while the node reached no majority.
    nonisolated let isLimited: Bool
    /// It has named `features=state`.
    nonisolated let wantsState: Bool
    /// The same holds for `features=lean`.
    nonisolated let isLean: Bool
    nonisolated let wantsNotices: Bool
    /// How many more events of its backlog it wants, if it has named a number.
    var backlogBudget: UInt64?
    /// Nanoseconds of the node's clock.
    nonisolated let openedAt: UInt64
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    private(set) var socket: (any SessionSocket)?
    /// The session has ended, and this socket waits for its last frame.
    var closingSocket: (any SessionSocket)?
    var flow = SocketFlow()
    var window: DeliveryWindow
    var windowActions: [DeliveryWindow.Action] = []
    /// The partitions that it subscribes to.
    var partitions: PartitionSet
    /// Partitions whose leaders have not said yet what is unread.
    var unanswered: PartitionSet
    /// These partitions have answered at least once, so their streams have carried the session's news since.
    var answered = PartitionSet()

    // Sends.
    var pipelines = SendPipelines()
    /// Sends that wait until it is known that the other user exists.
    var held: [ConversationID: [(command: SendCommand, given: MessageID?)]] = [:]
    var screening = ScreeningQueue()
    var unsettled = UnsettledChanges()
    var pendingSends = 0
    /// Whether the client has ever sent a `traceparent`.
    var hasTraced = false
    private var messageIDs: SeededGenerator
    /// Rate-limited sends since the last accepted one.
    var refusedInARow = 0

    var token: SessionTokenState

    // Signals.
    var signals = TokenBucket()
    /// Conversations in which, as the client knows it, somebody is typing.
    var typists: Set<ConversationID> = []
    /// What the client shows just now.
    var focus: ConversationID?
    /// Until then the node need not be told again that the user is active.
    var activityNotedUntil: UInt64 = 0
    var outdated = OutdatedParts()
    var recentFrames = RecentFrames()
    /// The user wants to watch these people, and may not.
    var refusedToWatch: Set<UserID> = []
    var answers = AnswerProgress()
    /// The client has shown that it knows threads, by a feature that came with them or by reading in one.
    var knowsThreads: Bool
    var readMarks: RecentReadMarks = RecentReadMarks()
    var updates = OwedUpdates()
    /// Some updates wait for room in the window.
    var areUpdatesHeld: Bool = false

    // Liveness.
    var writeTimer: (any ScheduledTimer)?
    var pings = Pings()
    /// Some partition has had no leader for too long to wait for it.
    var isLateToOpen = false

    init(_ admitted: AdmittedSession, of user: User, on socket: any SessionSocket) {
        (self.user, self.socket, node, context) = (user, socket, admitted.node, user.context)
        (slot, session, request) = (admitted.slot, admitted.session, admitted.request)
        (grant, partitions, isLimited) = (admitted.grant, admitted.partitions, admitted.isLimited)
        wantsState = admitted.request.features.contains("state")
        isLean = admitted.request.asksForLean
        wantsNotices = admitted.request.features.contains("notices")
        backlogBudget = wantsState ? admitted.request.backlog : nil
        openedAt = user.context.clock.now()
        knowsThreads = admitted.request.features.contains { ["calls", "polls", "state"].contains($0) }
        unanswered = admitted.partitions
        window = DeliveryWindow(
            size: context.configuration.limits.window, planted: context.configuration.planted)
        messageIDs = SeededGenerator(seed: session.value)
        token = SessionTokenState(request)
    }

    nonisolated var id: DeviceID { request.device }
    nonisolated var generation: Generation { grant.generation }
    nonisolated var startAt: Int64 { grant.startAt }

    nonisolated var subscription: SubscribedSession {
        SubscribedSession(
            slot: slot, session: session, generation: generation, user: request.user, device: request.device,
            startAt: startAt, signals: request.signals || request.streams || wantsState)
    }

    func start() {
        if request.speaksRoostV1 {
            var welcome = WelcomeFrame(
                session: session, node: context.id, user: request.user, device: request.device,
                heartbeat: context.configuration.timing.heartbeatSeconds,
                maxFrame: context.configuration.limits.maxFrame, window: context.configuration.limits.window,
                nodes: node.onCore { $0.ring.clientURLs },
                clusterID: node.onCore { $0.ring.record?.clusterID.description }, time: node.onCore { $0.clock.time })
            welcome.features = SessionRequest.offeredFeatures
            welcome.isLimited = isLimited
            welcome.nodeURL = node.onCore { $0.ring.clientURL(of: $0.context.id) }
            write(welcome)
        }
        scheduleTokenTimer()
    }

    func makeMessageID() -> MessageID {
        MessageID(.version7(milliseconds: UInt64(max(0, context.clock.wall() / 1_000)), using: &messageIDs))
    }

    func random<Value: FixedWidthInteger>(in range: ClosedRange<Value>) -> Value {
        Value.random(in: range, using: &messageIDs)
    }

    // MARK: Writing

    func write(_ frame: some TextFrame) { write(frame.text) }

    func write(_ frame: ByteBuffer) { write(OutgoingFrame(frame)) }

    func write(_ frame: OutgoingFrame) {
        guard socket != nil else { return }
        if flow.isEmpty { node.onCore { $0.users.mark(self) } }
        flow.add(frame)
        if flow.isFull { window.hold() }
    }

    /// End of the turn: everything gathered goes out with one flush.
    func flush() {
        guard let socket, !flow.isEmpty else { return }
        let (frames, bytes) = flow.take()
        socket.write(frames)
        if !socket.isWritable { flow.stuck(bytes: bytes) }
        judgeRoom()
        if pipelines.barriers.needsPing { ping() }
        acknowledgeByPong()
    }

    /// Messages are held back while the socket's buffer is full; they come from the log once it is not.
    func judgeRoom() {
        guard let socket else { return }
        if socket.isWritable {
            flow.unstuck()
            if !flow.isFull {
                window.release(into: &windowActions)
                performWindowActions()
                resumeUpdates()
                refreshNext()
            }
        } else {
            window.hold()
        }
        judgeReading()
    }

    /// Reading pauses at half this limit, so only frames that were already read can reach it.
    var hasRoomForSend: Bool { pendingSends < context.configuration.limits.maxPendingSends * 2 }

    func addPending(_ weight: Int) {
        pendingSends += weight
        guard pendingSends >= context.configuration.limits.maxPendingSends else { return }
        flow.isPausedBySends = true
        judgeReading()
    }

    func resumeReading() {
        guard flow.isPausedBySends, pendingSends <= context.configuration.limits.maxPendingSends / 2 else { return }
        flow.isPausedBySends = false
        judgeReading()
    }

    func pauseReading(for nanoseconds: UInt64) {
        guard nanoseconds > 0, !exchange(&flow.isResting, with: true) else { return }
        judgeReading()
        schedule(after: nanoseconds) {
            $0.flow.isResting = false
            $0.judgeReading()
        }
    }

    private func judgeReading() { if let wanted = flow.takeReading() { socket?.setReading(wanted) } }

    /// Closes the socket from this side; `closed` follows when it is gone.
    func close(code: UInt16, reason: String) {
        guard let socket else { return }
        flush()
        end()
        socket.close(code: code, reason: reason)
    }

    func sendElsewhere() { close(code: 1012, reason: "this node is draining: connect to another") }

    func replace() {
        // Its generation may be that of an earlier session, so the other one need not be newer.
        if isLimited { return endLimitedSession() }
        context.counters.sessionsReplaced.increment()
        close(code: 4409, reason: "replaced by a newer session of this device")
    }

    func end() {
        guard socket != nil else { return }
        socket = nil
        for timer in [token.timer, writeTimer] { timer?.cancel() }
        _ = flow.take()
        held.removeAll()
        screening.removeAll()
        // Stop retrying: the device will resend, perhaps elsewhere, and a leftover send must not overtake an earlier
        // one that timed out.
        let calls = pipelines.abandonAll()
        node.onCore {
            $0.leaders.giveUp(calls)
            $0.detach(self)
        }
    }

    func tell(_ frames: [PresenceFrame]) {
        for frame in frames { write(frame) }
        context.counters.presenceTold.increment(by: UInt64(frames.count))
    }

    /// Whether the socket has room that no message needs.
    var hasRoomForPresence: Bool {
        guard let socket, socket.isWritable, flow.isEmpty else { return false }
        return (window.isCaughtUp || isLateToOpen) && !(window.hasRoom && window.hasBacklog)
    }
}
