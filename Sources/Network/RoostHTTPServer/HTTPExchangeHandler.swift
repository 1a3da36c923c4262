internal import NIOConcurrencyHelpers
internal import NIOCore
internal import NIOHTTP1
internal import RoostHTTPClient
internal import RoostSystem

/// One HTTP/1.1 connection. It handles one request at a time: passes the head to the service, reads the body on demand,
/// and has the response written. Reading stops when data comes that is not expected yet, and every wait has a deadline.
final class HTTPExchangeHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart

    private enum State {
        case waitingForHead
        /// Waiting for the current socket read to end, which usually brings the whole request.
        case gathering(HTTPRequestHead)
        case answering(HTTPRequestHead)
        /// The response is being written. No further request is read until the client takes it.
        case writing
        /// The last answer is being written; what still comes is thrown away.
        case ending
        /// The last response is written, and our side is shut down.
        case lingering
        case upgraded
        case closed
    }

    /// Pipelined request parts. Input beyond this is ignored.
    private static let maxWaiting = 256
    /// Bytes read and discarded after the last response, so that a reset does not destroy it.
    private static let maxThrownAway = 65_536

    /// Belongs in front of the decoder.
    let overhead = OverheadLimit()
    private let service: any HTTPService
    private let port: HTTPPort
    private let gate: ConnectionGate?
    private let peer: ClientAddress
    private let writer: ResponseWriter
    private var pace: ConnectionPace
    private let deadline: ConnectionDeadline
    private var state = State.waitingForHead
    /// Of the call under way.
    private var body = IncomingBody()
    /// Parts of pipelined calls that came with the one being answered: less than one read of the socket.
    private var waiting = CircularBuffer<HTTPServerRequestPart>()
    /// The answer that is being worked out.
    private var work: Task<Void, Never>?
    /// Tells `work` that it has taken too long.
    private var timeOut: TimeOutMark?
    /// The client sends no more, or too much.
    private var inputEnded = false
    private var thrownAway = 0
    private var isReading: Bool = true
    /// The socket reads that have ended since the call under way began, including the one that brought it.
    private var readsOfCall: Int = 0

    /// - Parameters:
    ///   - gate: may close the connection while it is idle.
    ///   - peer: the other end of the connection, which may be one of the port's proxies.
    init(service: any HTTPService, port: HTTPPort, gate: ConnectionGate?, pace: AnonymousPace, peer: ClientAddress) {
        self.service = service
        self.port = port
        self.gate = gate
        self.peer = peer
        self.pace = ConnectionPace(pace, peer: peer)
        writer = ResponseWriter(origins: port.origins)
        deadline = ConnectionDeadline(gate: gate)
    }

    func handlerAdded(context: ChannelHandlerContext) { arm(port.limits.headMilliseconds, context) }

    func channelInactive(context: ChannelHandlerContext) {
        deadline.clear()
        pace.cancel()
        work?.cancel()
        body.fail(.connectionClosed)
        if case .upgraded = state {} else { state = .closed }
        context.fireChannelInactive()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        deadline.clear()
        body.fail(.connectionClosed)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let part = unwrapInboundIn(data)
        if case .body(let bytes) = part { overhead.received(body: bytes) }
        guard isBusy else { return take(part, context) }
        if waiting.count < Self.maxWaiting { waiting.append(part) } else { inputEnded = true }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        if case .gathering(let head) = state { answer(head, context) }
        readsOfCall += 1
        if isBusy, readsOfCall > 1 || !waiting.isEmpty { setReading(false, context) }
        if isReadingAnonymously, let turn = pace.turnAfterRead() {
            setReading(false, context)
            wait(for: turn, context) { if self.isReadingAnonymously { self.setReading(true, context) } }
        }
        context.fireChannelReadComplete()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? ChannelEvent, event == .inputClosed {
            inputEnded = true
            // Finish the current response, but start no new work: the client has probably left.
            work?.cancel()
            switch state {
            case .answering where body.isWhole, .writing, .ending: break
            case .waitingForHead: end(context)
            case .gathering, .answering, .lingering, .upgraded, .closed: context.close(promise: nil)
            }
        }
        context.fireUserInboundEventTriggered(event)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        let problem = Problem.invalidHTTP("the request is not valid HTTP/1.1, or its head is too large")
        switch state {
        case .waitingForHead, .gathering:
            guard error is HTTPParserError else { return context.close(promise: nil) }
            guard let turn = pace.turnOfRefusal else { return finish(with: problem, context) }
            state = .ending
            wait(for: turn, context) {
                guard case .ending = self.state else { return }
                self.state = .waitingForHead
                self.finish(with: problem, context)
            }
        case .answering where !body.isWhole && error is HTTPParserError: body.fail(problem)
        case .writing: end(context)
        // Ignore garbage after the last request.
        case .ending: break
        case .answering, .lingering, .upgraded, .closed: context.close(promise: nil)
        }
    }

    // MARK: Reading

    /// Whether anything that the client sends now has to wait for the end of the call under way.
    private var isBusy: Bool {
        switch state {
        case .answering: body.isWhole
        case .writing: true
        case .waitingForHead, .gathering, .ending, .lingering, .upgraded, .closed: false
        }
    }

    private func setReading(_ isWanted: Bool, _ context: ChannelHandlerContext) {
        guard isWanted != isReading else { return }
        isReading = isWanted
        context.channel.setReading(isWanted)
    }

    private var isReadingAnonymously: Bool {
        switch state {
        case .waitingForHead: true
        case .answering: body.isAwaited && pace.isAnonymous
        case .gathering, .writing, .ending, .lingering, .upgraded, .closed: false
        }
    }

    private func take(_ part: HTTPServerRequestPart, _ context: ChannelHandlerContext) {
        switch (state, part) {
        case (.waitingForHead, .head(let head)):
            guard head.namesOneHost else {
                return finish(with: .invalidHTTP("exactly one Host header is needed"), context)
            }
            guard !head.hasOverlongWord else {
                return finish(
                    with: .invalidHTTP("a header has more than 512 bytes in a row that are not ASCII"), context)
            }
            body = IncomingBody()
            state = .gathering(head.inOriginForm)
        case (.gathering, .body(let bytes)), (.answering, .body(let bytes)):
            let wasAwaited = body.isAwaited
            body.receive(bytes)
            if wasAwaited, !body.isAwaited { waitForService(context) }
        case (.gathering(let head), .end):
            body.end()
            answer(head, context)
        case (.answering, .end):
            body.end()
            waitForService(context)
        case (.ending, _), (.lingering, _):
            // Even a part without bytes takes time to parse.
            thrownAway += 256
            if case .body(let bytes) = part { thrownAway += bytes.readableBytes }
            // Stop reading. Leaving the rest in the kernel until the deadline is cheaper.
            if thrownAway > Self.maxThrownAway { setReading(false, context) }
        default: break
        }
    }

    private func readBody(_ wanted: HTTPBody.Wanted, _ context: ChannelHandlerContext) -> EventLoopFuture<ByteBuffer> {
        let promise = context.eventLoop.makePromise(of: ByteBuffer.self)
        let isFirst = !body.isStreamed
        body.read(wanted, promise)
        switch state {
        case .answering(let head) where body.isAwaited:
            if isFirst { writer.invite(bodyOf: head, context) }
            arm(port.limits.bodyMilliseconds, context)
            setReading(true, context)
        case .answering: waitForService(context)
        default: body.fail(.connectionClosed)
        }
        return promise.futureResult
    }

    // MARK: Answering

    /// The service sees the head at once, and says whether the rest is worth reading.
    private func answer(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        state = .answering(head)
        arm(port.limits.answerMilliseconds + service.waitMilliseconds(for: head), context)
        // Stopping and resuming take a system call each, and few clients send more before they have the answer. But
        // invalid input would close the connection, which must not cost the answer to a change.
        readsOfCall = 0
        if head.method != .GET || !body.isWhole { setReading(false, context) }
        let eventLoop = context.eventLoop
        let bound = NIOLoopBound((handler: self, context: context), eventLoop: eventLoop)
        var call = HTTPCall(head: head, address: port.caller(by: peer, head.headers), peer: peer)
        let service = refusal(of: call, context) ?? service
        pace.begin(call)
        timeOut = call.timeOut
        if body.isWhole {
            call.body = .whole(body.take())
        } else {
            call.body = .awaited(length: head.headers.first(name: "content-length").flatMap { Int($0) }) { wanted in
                eventLoop.flatSubmit { bound.value.handler.readBody(wanted, bound.value.context) }
            }
        }
        let preflight = port.origins?.preflight(head)
        let executor = service.isLight(head) ? LoopExecutor(eventLoop) : nil
        work = Task(executorPreference: executor, priority: port.priority) { [call, service] in
            let answer = if let preflight { HTTPAnswer.reply(preflight) } else { await service.answer(call) }
            let caller = call.address.limited
            eventLoop.execute { bound.value.handler.deliverInTurn(answer, to: caller, bound.value.context) }
        }
    }

    /// Applies the limits on connections to a proxy's client. A proxy shares its connections between clients, or opens
    /// one for each request. Only a connection that asks for an upgrade belongs to one client until it closes.
    private func refusal(of call: HTTPCall, _ context: ChannelHandlerContext) -> (any HTTPService)? {
        let client = call.address.limited
        guard client != peer, call.head.headers.contains(name: "upgrade") else { return nil }
        let seconds = gate?.assign(context.channel, to: client, now: context.eventLoop.now.uptimeNanoseconds)
        return seconds.map { OverloadedService(retryAfter: $0) }
    }

    private func deliverInTurn(_ answer: HTTPAnswer, to caller: ClientAddress, _ context: ChannelHandlerContext) {
        guard let turn = pace.turn(of: answer, to: caller, breaksOff: !body.isWhole), case .answering = state else {
            return deliver(answer, context)
        }
        wait(for: turn, context) { self.deliver(answer, context) }
    }

    private func deliver(_ answer: HTTPAnswer, _ context: ChannelHandlerContext) {
        work = nil
        guard case .answering(let head) = state else {
            // Too late, or the connection was closed.
            if case .upgrade(let upgrade) = answer { upgrade.abandon() }
            return
        }
        switch answer {
        case .upgrade(let upgrade) where inputEnded || !body.isWhole:
            // Nothing would tell the new handlers that the other end is gone.
            upgrade.abandon()
            context.close(promise: nil)
        case .upgrade(let upgrade):
            state = .upgraded
            writer.switchProtocols(by: upgrade, version: head.version, removing: overhead, context)
        case .reply(let reply):
            // A request that offers an upgrade stops the decoder, so nothing can follow it. What is left of a body that
            // nobody wants is not worth reading.
            let closes = reply.closes || !body.isWhole || !head.isKeepAlive || head.headers.contains(name: "upgrade")
            write(reply, to: head, closes: closes, context)
        }
    }

    private func finish(with problem: Problem, to head: HTTPRequestHead? = nil, _ context: ChannelHandlerContext) {
        write(problem.reply, to: head, closes: true, context)
    }

    private func write(_ reply: Response, to head: HTTPRequestHead?, closes: Bool, _ context: ChannelHandlerContext) {
        writer.write(reply, to: head, closes: closes, context) { [self] progress in
            switch (progress, state) {
            case (.part, _): arm(port.limits.writeMilliseconds, context)
            case (.brokenOff, _):
                state = .closed
                context.close(promise: nil)
            case (.done, .writing): next(context)
            case (.done, .ending): end(context)
            case (.done, _): break
            }
        }
        if closes { end(context) } else { next(context) }
    }

    private func next(_ context: ChannelHandlerContext) {
        guard !writer.isWriting else {
            state = .writing
            return arm(port.limits.writeMilliseconds, context)
        }
        state = .waitingForHead
        pace.expectRequest()
        overhead.beginMessage()
        arm(port.limits.idleMilliseconds, context)
        while let part = waiting.popFirst() {
            take(part, context)
            if case .answering = state { return }
        }
        guard !inputEnded else { return end(context) }
        if case .gathering(let head) = state { return answer(head, context) }
        setReading(true, context)
    }

    /// Shuts down our side once everything is written, then closes when the client does or the time is up. Closing with
    /// unread bytes would reset the connection, and the client might lose the response.
    private func end(_ context: ChannelHandlerContext) {
        if writer.isWriting {
            if case .ending = state { return }
            state = .ending
            arm(port.limits.writeMilliseconds, context)
        } else if inputEnded {
            return context.close(promise: nil)
        } else {
            state = .lingering
            context.close(mode: .output, promise: nil)
            arm(port.limits.lingerMilliseconds, context)
        }
        waiting.removeAll()
        setReading(true, context)
    }

    // MARK: Waiting

    private func wait(for turn: ConnectionPace.Turn, _ context: ChannelHandlerContext, then go: @escaping () -> Void) {
        if !pace.wait(for: turn, on: context.eventLoop, then: go) { context.close(promise: nil) }
    }

    private func waitForService(_ context: ChannelHandlerContext) {
        setReading(false, context)
        arm(body.isStreamed ? port.limits.streamMilliseconds : port.limits.answerMilliseconds, context)
    }

    /// Starts a deadline. While it waits for the client rather than the service, the connection counts as idle.
    private func arm(_ milliseconds: Int, _ context: ChannelHandlerContext) {
        let isIdle = if case .answering = state { body.isAwaited } else { true }
        deadline.set(milliseconds, isIdle: isIdle, context.channel) { self.expired(context) }
    }

    private func expired(_ context: ChannelHandlerContext) {
        switch state {
        case .answering where body.isAwaited:
            body.fail(Problem(.requestTimeout, "timeout", "the body did not arrive in time"))
            arm(port.limits.answerMilliseconds, context)
        case .answering(let head):
            timeOut?.isSet.set(true)
            work?.cancel()
            finish(with: .unavailable("no answer in time; the outcome is unknown"), to: head, context)
        case .waitingForHead, .gathering, .writing, .ending, .lingering: context.close(promise: nil)
        case .upgraded, .closed: break
        }
    }
}
