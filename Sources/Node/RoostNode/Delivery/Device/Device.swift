import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// One connected device of a user. It owns the session, and carries out what two machines decide: its `SendQueue` takes the
/// client's messages to their leaders, and its `DeliveryWindow` says which messages to write to the client.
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
    /// These three say which of the features `state`, `lean` and `notices` the client has named.
    nonisolated let wantsState: Bool
    nonisolated let isLean: Bool
    nonisolated let wantsNotices: Bool
    /// Nanoseconds of the node's clock.
    nonisolated let openedAt: UInt64
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    // The connection.
    private(set) var socket: (any SessionSocket)?
    /// The session has ended, and this socket waits for its last frame.
    private var closingSocket: (any SessionSocket)?
    private var writeTimer: (any ScheduledTimer)?
    private(set) var flow = SocketFlow()
    var pings = Pings()
    var token: SessionTokenState
    private var generator: SeededGenerator

    // From the client.
    var sends: SendQueue
    var activity: ClientActivity

    // To the client.
    /// Whether the session waits for the client's `overview` frame before it subscribes to its partitions.
    var isHeld: Bool
    var hasAskedForOverview = false
    var notifying = NotifyingAccount()
    var partitions: SessionPartitions
    var window: DeliveryWindow
    var windowActions: [DeliveryWindow.Action] = []
    var backlogBudget: BacklogBudget
    var updates = OwedUpdates()
    var outdated = OutdatedParts()
    var answers = AnswerProgress()
    /// The user wants to watch these people, and may not.
    var refusedToWatch: Set<UserID> = []

    init(_ admitted: AdmittedSession, of user: User, on socket: any SessionSocket) {
        self.user = user
        self.socket = socket
        context = user.context
        node = admitted.node
        slot = admitted.slot
        session = admitted.session
        grant = admitted.grant
        request = admitted.request
        isLimited = admitted.isLimited
        wantsState = request.features.contains(.state)
        isLean = request.features.isLean
        wantsNotices = request.features.contains(.notices)
        openedAt = context.clock.now()
        token = SessionTokenState(request)
        generator = SeededGenerator(seed: session.value)
        sends = SendQueue(
            session: session, maxPending: context.configuration.limits.maxPendingSends,
            confirmsEveryMessage: request.speaksRoostV1)
        activity = ClientActivity(features: request.features)
        isHeld = request.features.contains(.overview)
        partitions = SessionPartitions(admitted.partitions)
        window = DeliveryWindow(size: context.configuration.limits.window, planted: context.configuration.planted)
        backlogBudget = BacklogBudget(events: wantsState ? request.backlog : nil)
    }

    nonisolated var id: DeviceID { request.device }
    nonisolated var generation: Generation { grant.generation }
    nonisolated var startAt: Int64 { grant.startAt }

    nonisolated var subscription: SubscribedSession {
        SubscribedSession(
            slot: slot, session: session, generation: generation, user: request.user, device: request.device,
            startAt: startAt, signals: !request.features.isDisjoint(with: [.signals, .streams, .state]))
    }

    /// - Parameter isRewound: whether the cluster lacks the newest message that the device has.
    func start(isRewound: Bool) {
        if request.speaksRoostV1 {
            var welcome = WelcomeFrame(
                session: session, node: context.id, user: request.user, device: request.device,
                heartbeat: context.configuration.timing.heartbeatSeconds,
                maxFrame: context.configuration.limits.maxFrame, window: context.configuration.limits.window,
                nodes: node.onCore { $0.ring.clientURLs },
                clusterID: node.onCore { $0.ring.record?.clusterID.description }, time: node.onCore { $0.clock.time })
            welcome.features = SessionFeatures.names
            welcome.isLimited = isLimited
            welcome.rewound = isRewound
            welcome.nodeURL = node.onCore { $0.ring.clientURL(of: $0.context.id) }
            write(welcome)
        }
        scheduleTokenTimer()
    }

    func makeMessageID() -> MessageID {
        MessageID(.version7(milliseconds: UInt64(max(0, context.clock.wall() / 1_000)), using: &generator))
    }

    func random<Value: FixedWidthInteger>(in range: ClosedRange<Value>) -> Value {
        Value.random(in: range, using: &generator)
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
        if sends.needsPing { ping() }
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

    /// Ends the session if its socket stays full for too long.
    func judgeWritability() {
        guard let socket else { return }
        judgeRoom()
        writeTimer.take()?.cancel()
        guard !socket.isWritable else { return }
        writeTimer = schedule(afterMilliseconds: context.configuration.timing.writeTimeoutMilliseconds) { session in
            guard let socket = session.socket, !socket.isWritable else { return }
            session.close(code: 4408, reason: "the client has read nothing for too long")
        }
    }

    // MARK: Reading

    func setPausedBySends(_ isPaused: Bool) {
        flow.isPausedBySends = isPaused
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

    // MARK: Closing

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

    /// Ends the session because its account was disabled. A replica that catches up also reports what has long been undone,
    /// so the client is told to remove its data only once the account's leader has confirmed it.
    func signOut() {
        let reason = "the account was disabled or the token revoked"
        guard wantsState, let socket else { return close(code: 4401, reason: reason) }
        flush()
        end()
        closingSocket = socket
        node.onCore { node in
            _ = node.leaders.ask(AccountRead(self.user.id), deadline: node.now() + 900_000_000) { account in
                self.onCore { device in
                    let socket = device.closingSocket.take()
                    if (try? account.get())?.disabled == true {
                        socket?.write([OutgoingFrame(SignedOutFrame(.disabled).text)])
                    }
                    socket?.close(code: 4401, reason: reason)
                }
            }
        }
    }

    func end() {
        guard socket != nil else { return }
        socket = nil
        for timer in [token.timer, writeTimer] { timer?.cancel() }
        _ = flow.take()
        let calls = sends.close()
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
        return (window.isCaughtUp || partitions.isLate) && !(window.hasRoom && window.hasBacklog)
    }
}
