internal import NIOCore
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// One session's socket after its upgrade. It lives on its channel's event loop, the session on the core's; in
/// production the two are one, and calls between them are direct.
final class WebSocketSessionHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// How long the client has to answer a close frame.
    static let closeDeadline = TimeAmount.milliseconds(2_000)
    /// The same after a protocol error, when its frames can no longer be parsed.
    static let brokenDeadline = TimeAmount.milliseconds(500)

    /// How far beyond its user's rate a connection is read after its client has hung up.
    private static let maxDebtAtEnd = TimeAmount.seconds(1)

    private enum State {
        /// Until the session has taken the socket: what arrives waits, and the socket is not read.
        case attaching
        case open(any SessionEvents)
        /// We sent a close frame: only the other end's is of interest.
        case closing(any SessionEvents)
        case closed
    }

    /// Nil once it is attached.
    private var pending: (any PendingSession)?
    private let core: any EventLoop
    private var reader: WebSocketReader
    private var state = State.attaching
    private var context: ChannelHandlerContext?
    /// What one read of the socket completed.
    private var events: [WebSocketReader.Event] = []
    private var isDelivering = false
    private var needsFlush = false
    private var deadline: Scheduled<Void>?
    /// Returns how long to stop reading after the given number of frames and bytes.
    private let rest: (Int, Int) -> TimeAmount?
    private var resting: Scheduled<Void>?
    /// Whether the session wants more input.
    private var isWanted = true
    private var bytesRead = 0

    init(
        pending: any PendingSession, core: any EventLoop, maxFrame: Int,
        rest: @escaping (_ frames: Int, _ bytes: Int) -> TimeAmount?
    ) {
        self.rest = rest
        self.pending = pending
        self.core = core
        reader = WebSocketReader(maxFrame: maxFrame)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        let channel = context.channel
        let eventLoop = context.eventLoop
        let handler = NIOLoopBound(self, eventLoop: eventLoop)
        guard let pending = pending.take() else { return }
        let socket = WebSocketSocket(channel: channel, handler: handler)
        core.run {
            let session = pending.attach(socket)
            eventLoop.run { handler.value.attached(session) }
        }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        ended()
        self.context = nil
    }

    func channelInactive(context: ChannelHandlerContext) {
        ended()
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        // No close frame can follow: the other end is gone.
        if let event = event as? ChannelEvent, event == .inputClosed { context.close(promise: nil) }
        context.fireUserInboundEventTriggered(event)
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if case .open(let session) = state { core.run { session.writabilityChanged() } }
        context.fireChannelWritabilityChanged()
    }

    // MARK: Reading

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data)
        bytesRead += bytes.readableBytes
        reader.read(bytes, into: &events)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        deliver(context)
        pause(context)
        context.fireChannelReadComplete()
    }

    private func pause(_ context: ChannelHandlerContext) {
        // Bytes that are only thrown away are cheap, and a client may have to get rid of them to see our close frame.
        let wait = rest(reader.takeCount(), isOpen ? bytesRead : bytesRead / 64)
        let hasRead = bytesRead > 0
        bytesRead = 0
        guard let wait, context.channel.isActive else { return }
        guard resting == nil else {
            // Once the client has hung up, NIO reads all that the kernel holds without a pause, and that can be megabytes.
            if hasRead, wait > Self.maxDebtAtEnd { context.close(promise: nil) }
            return updateReading()
        }
        resting = context.eventLoop.assumeIsolated().scheduleTask(in: wait) {
            self.resting = nil
            self.updateReading()
        }
        updateReading()
    }

    private func updateReading() {
        switch state {
        case .open: context?.channel.setReading(isWanted && resting == nil)
        case .closing: context?.channel.setReading(resting == nil)
        case .attaching, .closed: break
        }
    }

    private func attached(_ session: any SessionEvents) {
        guard case .attaching = state, let context else {
            return core.run { session.closed() }
        }
        state = .open(session)
        deliver(context)
    }

    /// Passes events to the session, with consecutive text frames as one batch.
    private func deliver(_ context: ChannelHandlerContext) {
        if case .attaching = state { return }
        guard !events.isEmpty else { return }
        let batch = exchange(&events, with: [])
        isDelivering = true
        var texts: [ByteBuffer] = []
        for event in batch {
            if case .text(let text) = event {
                texts.append(text)
                continue
            }
            hand(&texts)
            take(event, context)
        }
        hand(&texts)
        isDelivering = false
        if needsFlush {
            needsFlush = false
            context.flush()
        }
    }

    private func hand(_ texts: inout [ByteBuffer]) {
        guard !texts.isEmpty else { return }
        let batch = texts
        texts.removeAll()
        if case .open(let session) = state { core.run { session.received(batch) } }
    }

    private func take(_ event: WebSocketReader.Event, _ context: ChannelHandlerContext) {
        switch (event, state) {
        case (.ping(let payload), .open):
            // A client that floods pings without reading gets no pongs (see section 5.5.3).
            if context.channel.isWritable { write(payload, as: .pong) }
        case (.pong(let payload), .open(let session)): core.run { session.pong(payload) }
        case (.close(let code, _), .open(let session)):
            state = .closing(session)
            sendClose(code: code, reason: "")
            finish(context)
        case (.close, .closing): finish(context)
        case (.failed(let code, let reason), .open): close(code: code, reason: reason, isBroken: true)
        case (.failed, .closing): finish(context)
        default: break
        }
    }

    // MARK: Writing

    func write(_ frames: [OutgoingFrame]) {
        guard isOpen, let context else { return }
        send(OutgoingFrame.encode(frames), context)
    }

    func write(_ payload: ByteBuffer, as opcode: WebSocketOpcode) {
        guard isOpen, let context else { return }
        var buffer = context.channel.allocator.buffer(capacity: payload.readableBytes + WebSocketFrames.maxHeader)
        WebSocketFrames.write(opcode, payload, into: &buffer)
        send(buffer, context)
    }

    /// A session may already write while it is attaching.
    private var isOpen: Bool {
        switch state {
        case .attaching, .open: true
        case .closing, .closed: false
        }
    }

    private func send(_ buffer: ByteBuffer, _ context: ChannelHandlerContext) {
        context.write(wrapOutboundOut(buffer), promise: nil)
        if isDelivering { needsFlush = true } else { context.flush() }
    }

    func setReading(_ reading: Bool) {
        isWanted = reading
        updateReading()
    }

    // MARK: Closing

    /// Sends a close frame, and closes when the other end has answered or the time is over. Until then its bytes are
    /// read and thrown away: closing with bytes unread would reset the connection, and the code might be lost.
    /// - Parameter isBroken: its frames can't be read any more, so that its end of the connection must be the answer:
    ///   ours ends at once.
    func close(code: UInt16, reason: String, isBroken: Bool = false) {
        guard let context else { return }
        switch state {
        case .closing, .closed: return
        case .attaching:
            // The session closed while attaching. `attached` finishes the job.
            events.append(.failed(code: code, reason: reason))
            return
        case .open(let session): state = .closing(session)
        }
        sendClose(code: code, reason: reason)
        updateReading()
        if isBroken {
            context.flush()
            context.close(mode: .output, promise: nil)
        }
        deadline = context.eventLoop.assumeIsolated().scheduleTask(
            in: isBroken ? Self.brokenDeadline : Self.closeDeadline
        ) {
            context.close(promise: nil)
        }
    }

    private func sendClose(code: UInt16?, reason: String) {
        guard let context else { return }
        var buffer = context.channel.allocator.buffer(capacity: 128)
        WebSocketFrames.writeClose(code: code, reason: reason, into: &buffer)
        send(buffer, context)
    }

    /// Both close frames are on their way.
    private func finish(_ context: ChannelHandlerContext) {
        deadline?.cancel()
        let bound = NIOLoopBound(context, eventLoop: context.eventLoop)
        context.writeAndFlush(wrapOutboundOut(ByteBuffer())).whenComplete { _ in bound.value.close(promise: nil) }
        // Do not wait for ever for a blocked socket.
        deadline = context.eventLoop.scheduleTask(in: Self.closeDeadline) { bound.value.close(promise: nil) }
    }

    private func ended() {
        deadline?.cancel()
        resting?.cancel()
        let former = state
        state = .closed
        switch former {
        case .open(let session), .closing(let session): core.run { session.closed() }
        case .attaching, .closed: break
        }
    }
}

extension EventLoop {
    /// Runs `body` on the event loop: immediately if already on it.
    func run(_ body: @escaping @Sendable () -> Void) {
        if inEventLoop { body() } else { execute(body) }
    }
}
