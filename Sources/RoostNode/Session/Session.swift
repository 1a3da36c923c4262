import DequeModule
import NIOCore
import RoostCluster
import RoostModel
import RoostProtocol

/// One session: a device's connection to this node. Checks what the client sends, proposes it in order, and writes what
/// the delivery window lets through.
actor Session: CoreActor {
    nonisolated let context: NodeContext
    nonisolated let node: Node
    nonisolated let slot: UInt32
    nonisolated let id: SessionID
    nonisolated let generation: Generation
    nonisolated let request: SessionRequest
    nonisolated let startAt: Int64
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    var socket: (any SessionSocket)?
    /// A blocked socket gets no more messages. Once this many bytes of answers pile up, it is no longer read either.
    static let maxBufferedBytes = 262_144
    private var outbound: [ByteBuffer] = []
    private var outboundBytes = 0
    /// Written since the socket's buffer was full.
    private var stuckBytes = 0
    private var marked = false
    var window: DeliveryWindow
    private var windowActions: [DeliveryWindow.Action] = []

    // Sends.
    var pipelines: [ConversationID: SendPipeline] = [:]
    /// The run of new pipelines, above that of every dropped one.
    var firstRun: UInt32 = 1
    /// Sends that wait until it is known that the other user exists.
    var held: [ConversationID: [HeldSend]] = [:]
    var barriers = SendBarriers()
    /// Sends that wait for `before_send`.
    var screening: [ConversationID: Deque<ScreenedSend>] = [:]
    var screeningTickets: UInt64 = 0
    var pendingSends = 0
    /// Whether the client has ever sent a `traceparent`.
    var hasTraced = false
    /// Why the socket is not read: too many sends without an answer; a client that does not read its answers.
    var pausedBySends = false
    private var pausedByAnswers = false
    private var isReading = true
    var messageIDs: SeededGenerator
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
    var news = ConversationNewsQueue()

    // Presence.
    var presenceCheck = PresenceCheck()
    var presenceTimer: (any ScheduledTimer)?

    // Liveness.
    private var tokenTimer: (any ScheduledTimer)?
    private var writeTimer: (any ScheduledTimer)?
    private var heardSinceHeartbeat = true
    /// One counter for heartbeats, barriers and acknowledgements, because a client may answer only the latest ping.
    private var lastPing: UInt64 = 0
    /// The pong of this ping acknowledges deliveries up to `n`.
    private var acknowledging: (ping: UInt64, n: UInt64)?
    private var saidIncomplete = false
    /// Some partition has had no leader for too long to wait for it.
    private var isLateToOpen = false

    init(
        slot: UInt32, id: SessionID, generation: Generation, startAt: Int64, request: SessionRequest,
        socket: any SessionSocket, node: Node, context: NodeContext
    ) {
        self.slot = slot
        self.id = id
        self.generation = generation
        self.startAt = startAt
        self.request = request
        self.socket = socket
        self.node = node
        self.context = context
        window = DeliveryWindow(
            size: context.configuration.limits.window, planted: context.configuration.planted)
        messageIDs = SeededGenerator(seed: id.value)
        token = SessionTokenState(request)
    }

    nonisolated var subscription: SubscribedSession {
        SubscribedSession(
            slot: slot, session: id, generation: generation, user: request.user, device: request.device,
            startAt: startAt, signals: request.signals)
    }

    func start() {
        if request.speaksRoostV1 {
            write(
                WelcomeFrame(
                    session: id, node: context.id, user: request.user, device: request.device,
                    heartbeat: context.configuration.timing.heartbeatSeconds,
                    maxFrame: context.configuration.limits.maxFrame, window: context.configuration.limits.window,
                    nodes: node.onCore { $0.clientURLs }, clusterID: node.onCore { $0.record?.clusterID.description }))
        }
        scheduleTokenTimer()
    }

    // MARK: Writing

    func write(_ frame: some TextFrame) { write(frame.text) }

    func write(_ frame: ByteBuffer) {
        guard socket != nil else { return }
        outbound.append(frame)
        outboundBytes += frame.readableBytes
        if outboundBytes >= Self.maxBufferedBytes { window.hold() }
        mark()
    }

    private func mark() {
        guard !marked else { return }
        marked = true
        node.onCore { $0.mark(self) }
    }

    /// End of the turn: everything gathered goes out with one flush.
    func flush() {
        marked = false
        guard let socket, !outbound.isEmpty else { return }
        let frames = exchange(&outbound, with: [])
        let bytes = outboundBytes
        outboundBytes = 0
        socket.write(frames)
        if !socket.isWritable { stuckBytes += bytes }
        judgeRoom()
        if barriers.needsPing { ping() }
        acknowledgeByPong()
    }

    private func ping() {
        lastPing += 1
        barriers.wrote(ping: lastPing)
        socket?.ping(ByteBuffer(integer: lastPing))
    }

    /// Messages are held back while the socket's buffer is full; they come from the log once it is not.
    private func judgeRoom() {
        guard let socket else { return }
        if socket.isWritable {
            stuckBytes = 0
            if outboundBytes < Self.maxBufferedBytes {
                window.release(into: &windowActions)
                performWindowActions()
            }
        } else {
            window.hold()
        }
        pausedByAnswers = stuckBytes >= Self.maxBufferedBytes
        judgeReading()
    }

    func judgeReading() {
        let wanted = !pausedBySends && !pausedByAnswers
        guard wanted != isReading else { return }
        isReading = wanted
        socket?.setReading(wanted)
    }

    /// Closes the socket from this side; `ended` follows when it is gone.
    func close(code: UInt16, reason: String) {
        guard let socket else { return }
        flush()
        end()
        socket.close(code: code, reason: reason)
    }

    private func end() {
        guard socket != nil else { return }
        socket = nil
        for timer in [tokenTimer, writeTimer, presenceTimer] { timer?.cancel() }
        outbound.removeAll()
        held.removeAll()
        screening.removeAll()
        // Stop retrying: the device will resend, perhaps elsewhere, and a leftover send must not overtake an earlier
        // one that timed out.
        let calls = pipelines.values.flatMap { $0.unanswered.map(\.call) }.sorted()
        pipelines.removeAll()
        node.onCore {
            $0.giveUp(calls)
            $0.sessionEnded(self)
        }
    }

    /// Whether the socket has room that no message needs.
    var hasRoomForPresence: Bool {
        guard let socket, socket.isWritable, outbound.isEmpty else { return false }
        return (window.isCaughtUp || isLateToOpen) && !(window.hasRoom && window.hasBacklog)
    }

    // MARK: Delivery

    /// A message from a stream. `tail` is the frame after its delivery number, encoded once for all receivers.
    func deliver(_ message: Message, cursor: UInt64, tail: ByteBuffer) {
        guard socket != nil else { return }
        let decision = window.offer(
            conversation: message.conversation, seq: message.seq, cursor: cursor, own: isPassedOver(message),
            into: &windowActions)
        if case .write(let n) = decision { writeMessage(n, message, tail) }
        performWindowActions()
    }

    /// Skips the device's own events, and changes if it did not ask for them. Reactions are sent even to their author,
    /// because one event merges several users'.
    private func isPassedOver(_ message: Message) -> Bool {
        if let change = message.change {
            guard request.changes else { return true }
            if change.kind == .hide { return message.sender != request.user }
            if case .reactions = change.kind { return false }
        }
        return message.originDevice == request.device && message.sender == request.user
    }

    private func writeMessage(_ n: UInt64, _ message: Message, _ tail: ByteBuffer) {
        var frame = ByteBufferAllocator().buffer(capacity: tail.readableBytes + 48)
        MessageFrame.write(n: n, isChange: message.change != nil, tail: tail, into: &frame)
        context.counters.delivered.increment()
        write(frame)
    }

    func unread(_ conversation: ConversationID, cursor: UInt64, head: UInt64, lost: ClosedRange<UInt64>?) {
        if let lost { skip(conversation, cursor: cursor, lost) }
        window.unread(conversation: conversation, cursor: cursor, head: head, into: &windowActions)
        performWindowActions()
    }

    private func skip(_ conversation: ConversationID, cursor: UInt64, _ lost: ClosedRange<UInt64>) {
        guard let told = window.skip(conversation: conversation, cursor: cursor, lost: lost, into: &windowActions)
        else { return }
        write(SkippedFrame(conversation: conversation, from: told.lowerBound, to: told.upperBound))
    }

    /// Every partition has answered.
    func opened() {
        window.opened(into: &windowActions)
        performWindowActions()
    }

    /// A partition has had no leader for too long, so the session opens without it.
    func openIncomplete() {
        isLateToOpen = true
        guard request.speaksRoostV1, !window.isCaughtUp, !saidIncomplete else { return }
        saidIncomplete = true
        write(CaughtUpFrame(incomplete: true))
    }

    private func performWindowActions() {
        while !windowActions.isEmpty {
            let batch = exchange(&windowActions, with: [])
            for action in batch {
                switch action {
                case .advance(let conversation, let seq):
                    let advance = CursorAdvance(
                        user: request.user, device: request.device, conversation: conversation, seq: seq)
                    node.onCore { $0.acknowledged(advance) }
                case .caughtUp:
                    guard request.speaksRoostV1 else { continue }
                    write(CaughtUpFrame())
                case .read(let conversation, let after, let limit):
                    let head = window.head(of: conversation)
                    node.onCore {
                        $0.backlog(
                            conversation, user: self.request.user, after: after, head: head, since: self.startAt,
                            limit: limit
                        ) { [weak self] backlog in
                            self?.onCore { $0.backlogRead(conversation, after: after, backlog) }
                        }
                    }
                }
            }
        }
    }

    private func backlogRead(_ conversation: ConversationID, after: UInt64, _ backlog: Backlog?) {
        guard socket != nil else { return }
        guard let backlog, backlog.through > after || !backlog.messages.isEmpty || backlog.lost != nil else {
            // No leader, busy storage or a lagging replica. Try again later.
            schedule(afterMilliseconds: 200) { $0.endRead(conversation, through: nil, last: after) }
            return
        }
        if let lost = backlog.lost { skip(conversation, cursor: after, lost) }
        for message in backlog.messages {
            let decision = window.readMessage(
                conversation: conversation, seq: message.seq, own: isPassedOver(message), into: &windowActions)
            if case .write(let n) = decision {
                context.counters.redelivered.increment()
                writeMessage(n, message, MessageFrame.encodeTail(message))
            }
        }
        endRead(conversation, through: backlog.through, last: backlog.messages.last?.seq ?? after)
    }

    private func endRead(_ conversation: ConversationID, through: UInt64?, last: UInt64) {
        guard socket != nil else { return }
        window.readEnded(conversation: conversation, through: through, last: last, into: &windowActions)
        performWindowActions()
    }

    // MARK: Acknowledgements

    /// False if `n` was never sent.
    func acknowledge(_ n: UInt64) -> Bool {
        let before = window.unacknowledged
        guard window.acknowledge(n, into: &windowActions) else { return false }
        context.counters.acknowledged.increment(by: UInt64(before - window.unacknowledged))
        performWindowActions()
        return true
    }

    /// `ack=auto`: a pong proves that everything written before its ping has arrived.
    private func acknowledgeByPong() {
        guard !request.clientAcks, acknowledging == nil, window.unacknowledged > 0, socket != nil else { return }
        ping()
        acknowledging = (lastPing, window.lastNumber)
    }

    // MARK: Liveness

    /// Sets a timer if the token needs attention before the next heartbeat, which may be a little late.
    func scheduleTokenTimer() {
        tokenTimer?.cancel()
        tokenTimer = nil
        let due = max(0, tokenDue)
        guard socket != nil, due < Double(context.configuration.timing.heartbeatSeconds + 1) else { return }
        tokenTimer = schedule(afterMilliseconds: Int(due * 1_000) + 1) { session in
            if session.judgeToken() { session.scheduleTokenTimer() }
        }
    }

    func heartbeat() {
        guard socket != nil, judgeToken() else { return }
        guard heardSinceHeartbeat else {
            close(code: 4408, reason: "no answer to a ping")
            return
        }
        heardSinceHeartbeat = false
        // What was written before it goes out first.
        flush()
        ping()
        scheduleTokenTimer()
    }

    private func writability() {
        guard let socket else { return }
        judgeRoom()
        writeTimer?.cancel()
        writeTimer = nil
        guard !socket.isWritable else { return }
        writeTimer = schedule(afterMilliseconds: context.configuration.timing.writeTimeoutMilliseconds) { session in
            guard let socket = session.socket, !socket.isWritable else { return }
            session.close(code: 4408, reason: "the client has read nothing for too long")
        }
    }

    private func socketPong(_ payload: ByteBuffer) {
        heardSinceHeartbeat = true
        guard let ping = payload.getInteger(at: payload.readerIndex, as: UInt64.self), ping <= lastPing else { return }
        barriers.pong(ping)
        guard let known = acknowledging, known.ping <= ping else { return }
        acknowledging = nil
        _ = acknowledge(known.n)
        // If frames are queued, `flush` sends the next ping after them.
        if outbound.isEmpty { acknowledgeByPong() }
    }

    private func socketReceived(_ frames: [ByteBuffer]) {
        heardSinceHeartbeat = true
        for frame in frames where socket != nil { handle(frame) }
    }
}

/// The socket's side: called on the core executor.
extension Session: SessionEvents {
    package nonisolated func received(_ frames: [ByteBuffer]) { onCore { $0.socketReceived(frames) } }
    package nonisolated func pong(_ payload: ByteBuffer) { onCore { $0.socketPong(payload) } }
    package nonisolated func writabilityChanged() { onCore { $0.writability() } }
    package nonisolated func closed() { onCore { $0.end() } }
}
