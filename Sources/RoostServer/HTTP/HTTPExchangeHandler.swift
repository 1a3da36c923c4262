internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostHTTP

/// The bounds of one HTTP connection.
package struct HTTPLimits: Sendable {
    /// From accepting the connection to the end of the first request head.
    package var headMilliseconds: Int
    /// For receiving a body, from the moment it is needed.
    package var bodyMilliseconds = 30_000
    /// For producing a response, not counting the wait for the body. After that the client gets 503.
    package var answerMilliseconds = 5_000
    /// The same for an upload, from each part of its body.
    package var uploadMilliseconds = 600_000
    /// From a response to the end of the next request head.
    package var idleMilliseconds = 60_000
    /// For writing a response, however slowly the client reads.
    package var writeMilliseconds = 60_000
    /// How long a closing connection waits for the other end.
    package var lingerMilliseconds = 1_000

    package init(headMilliseconds: Int) { self.headMilliseconds = headMilliseconds }
}

/// One HTTP/1.1 connection. It handles one request at a time: passes the head to the service, reads the body on demand,
/// and writes the response. The socket is read only while data is expected. Every wait for the client has a deadline,
/// and ends sooner if the port is full.
final class HTTPExchangeHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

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

    /// Reads of the socket that an anonymous request may take before each further one waits for a turn.
    private static let freeReads = 4

    /// Belongs in front of the decoder.
    let overhead = OverheadLimit()
    private let service: any HTTPService
    private let limits: HTTPLimits
    private let gate: ConnectionGate?
    private let origins: CrossOrigin?
    private let pace: AnonymousPace
    private let peer: ClientAddress
    private let proxies: TrustedProxies
    private var state = State.waitingForHead
    /// Of the call under way.
    private var body = IncomingBody()
    /// Parts of pipelined calls that came with the one being answered: less than one read of the socket.
    private var waiting = CircularBuffer<HTTPServerRequestPart>()
    private var deadline: Scheduled<Void>?
    /// The answer that is being worked out.
    private var work: Task<Void, Never>?
    /// In the gate's line, while we wait for the client.
    private var place: ConnectionGate.Place?
    /// The client sends no more, or too much.
    private var inputEnded = false
    /// Responses not yet fully handed to the kernel.
    private var unwritten = 0
    private var thrownAway = 0
    /// Of the call under way.
    private var credential: CredentialMark?
    private var reads = 0
    private var turn: AnonymousPace.Ticket?
    private var isRefunded = false

    /// - Parameters:
    ///   - gate: may close the connection while it is idle.
    ///   - origins: allowed by CORS; nil allows only the same origin.
    ///   - peer: the other end of the connection, which may be one of the `proxies`.
    init(
        service: any HTTPService, limits: HTTPLimits, gate: ConnectionGate?, pace: AnonymousPace,
        origins: CrossOrigin?, peer: ClientAddress, proxies: TrustedProxies
    ) {
        self.service = service
        self.limits = limits
        self.gate = gate
        self.origins = origins
        self.pace = pace
        self.peer = peer
        self.proxies = proxies
    }

    func handlerAdded(context: ChannelHandlerContext) {
        arm(limits.headMilliseconds, context)
    }

    func channelInactive(context: ChannelHandlerContext) {
        disarm()
        cancelTurn()
        work?.cancel()
        body.fail(.unavailable("the connection was closed"))
        if case .upgraded = state {} else { state = .closed }
        context.fireChannelInactive()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        disarm()
        body.fail(.unavailable("the connection was closed"))
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let part = unwrapInboundIn(data)
        if case .body(let bytes) = part { overhead.received(body: bytes) }
        switch state {
        case .answering where !body.isWhole: take(part, context)
        case .answering, .writing:
            if waiting.count < Self.maxWaiting { waiting.append(part) } else { inputEnded = true }
        case .waitingForHead, .gathering, .ending, .lingering, .upgraded, .closed: take(part, context)
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        if case .gathering(let head) = state { answer(head, context) }
        paceReading(context)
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
        let problem = Problem(
            .badRequest, "invalid_http", "the request is not valid HTTP/1.1, or its head is too large")
        switch state {
        case .waitingForHead, .gathering:
            guard error is HTTPParserError else { return context.close(promise: nil) }
            finishInTurn(with: problem, context)
        case .answering where !body.isWhole && error is HTTPParserError: body.fail(problem)
        case .writing: end(context)
        // Ignore garbage after the last request.
        case .ending: break
        case .answering, .lingering, .upgraded, .closed: context.close(promise: nil)
        }
    }

    // MARK: Reading

    private func take(_ part: HTTPServerRequestPart, _ context: ChannelHandlerContext) {
        switch (state, part) {
        case (.waitingForHead, .head(let head)): begin(head, context)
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
            if thrownAway > Self.maxThrownAway { _ = context.channel.setOption(.autoRead, value: false) }
        default: break
        }
    }

    private func waitForService(_ context: ChannelHandlerContext) {
        _ = context.channel.setOption(.autoRead, value: false)
        arm(body.isStreamed ? limits.uploadMilliseconds : limits.answerMilliseconds, context)
    }

    private func begin(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        // RFC 9112, section 3.2.
        let hosts = head.headers["host"].count
        guard hosts == 1 || hosts == 0 && head.version != .http1_1 else {
            return finish(with: Problem(.badRequest, "invalid_http", "exactly one Host header is needed"), context)
        }
        body = IncomingBody()
        state = .gathering(head.inOriginForm)
    }

    /// The service sees the head at once, and says whether the rest is worth reading.
    private func answer(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        state = .answering(head)
        arm(limits.answerMilliseconds + self.service.waitMilliseconds(for: head), context)
        _ = context.channel.setOption(.autoRead, value: false)
        let bound = NIOLoopBound((handler: self, context: context), eventLoop: context.eventLoop)
        let service = service
        let eventLoop = context.eventLoop
        var call = HTTPCall(head: head, address: proxies.caller(by: peer, head.headers))
        credential = call.credential
        if body.isWhole {
            call.body = .whole(body.take())
        } else {
            let length = head.headers.first(name: "content-length").flatMap { Int($0) }
            call.body = .awaited(length: length) { wanted in
                eventLoop.flatSubmit {
                    let (handler, context) = bound.value
                    return handler.readBody(wanted, context)
                }
            }
        }
        let preflight = origins?.preflight(head)
        work = Task { [call] in
            let answer = if let preflight { HTTPAnswer.reply(preflight) } else { await service.answer(call) }
            eventLoop.execute {
                let (handler, context) = bound.value
                handler.deliverInTurn(answer, to: call.address, context)
            }
        }
    }

    private func readBody(_ wanted: HTTPBody.Wanted, _ context: ChannelHandlerContext) -> EventLoopFuture<ByteBuffer> {
        let promise = context.eventLoop.makePromise(of: ByteBuffer.self)
        let isFirst = !body.isStreamed
        body.read(wanted, promise)
        guard case .answering(let head) = state else {
            body.fail(.unavailable("the connection was closed"))
            return promise.futureResult
        }
        guard body.isAwaited else {
            waitForService(context)
            return promise.futureResult
        }
        if isFirst, head.version == .http1_1,
            head.headers["expect"].contains(where: { $0.lowercased() == "100-continue" })
        {
            let proceed = HTTPResponseHead(version: head.version, status: .continue)
            context.writeAndFlush(wrapOutboundOut(.head(proceed)), promise: nil)
        }
        arm(limits.bodyMilliseconds, context)
        _ = context.channel.setOption(.autoRead, value: true)
        return promise.futureResult
    }

    // MARK: Anonymous work

    private var isReadingAnonymously: Bool {
        switch state {
        case .waitingForHead: true
        case .answering: body.isAwaited && credential?.isSet != true
        case .gathering, .writing, .ending, .lingering, .upgraded, .closed: false
        }
    }

    /// Slows down input that never amounts to a request, such as empty lines or a byte at a time.
    private func paceReading(_ context: ChannelHandlerContext) {
        guard isReadingAnonymously, pace.applies(to: peer) else { return }
        reads += 1
        guard reads > Self.freeReads else { return }
        _ = context.channel.setOption(.autoRead, value: false)
        inTurn(of: peer, cost: 1, context) { handler, context in
            if handler.isReadingAnonymously { _ = context.channel.setOption(.autoRead, value: true) }
        }
    }

    /// Only now is it known whether the call was anonymous. Holding its response back also holds back the next request.
    private func deliverInTurn(_ answer: HTTPAnswer, to caller: ClientAddress, _ context: ChannelHandlerContext) {
        if credential?.isSet == true {
            if !isRefunded, pace.applies(to: peer) { pace.refundConnection() }
            isRefunded = true
        } else if case .answering = state, case .reply(let reply) = answer, pace.applies(to: caller) {
            return inTurn(of: caller, cost: AnonymousPace.cost(of: reply), context) { $0.deliver(answer, $1) }
        }
        deliver(answer, context)
    }

    /// Thousands of connections that were opened slowly may all break off their requests at the same moment.
    private func finishInTurn(with problem: Problem, _ context: ChannelHandlerContext) {
        guard pace.applies(to: peer) else { return finish(with: problem, context) }
        state = .ending
        inTurn(of: peer, cost: 2, context) { handler, context in
            guard case .ending = handler.state else { return }
            handler.state = .waitingForHead
            handler.finish(with: problem, context)
        }
    }

    private func inTurn(
        of address: ClientAddress, cost: Int, _ context: ChannelHandlerContext,
        _ proceed: @escaping @Sendable (HTTPExchangeHandler, ChannelHandlerContext) -> Void
    ) {
        cancelTurn()
        let eventLoop = context.eventLoop
        let bound = NIOLoopBound((handler: self, context: context), eventLoop: eventLoop)
        turn = pace.enqueue(for: address, cost: cost) {
            eventLoop.execute { proceed(bound.value.handler, bound.value.context) }
        }
        if turn == nil { context.close(promise: nil) }
    }

    private func cancelTurn() {
        if let turn { pace.cancel(turn) }
        turn = nil
    }

    // MARK: Answering

    private func deliver(_ answer: HTTPAnswer, _ context: ChannelHandlerContext) {
        work = nil
        guard case .answering(let head) = state else {
            // Too late, or the connection was closed.
            if case .upgrade(let upgrade) = answer { upgrade.abandon() }
            return
        }
        switch answer {
        case .upgrade(let upgrade):
            guard !inputEnded, body.isWhole else {
                // Nothing would tell the new handlers that the other end is gone.
                upgrade.abandon()
                return context.close(promise: nil)
            }
            install(upgrade, head, context)
        case .reply(let reply):
            // A request that offers an upgrade stops the decoder, so nothing can follow it. What is left of a body that
            // nobody wants is not worth reading.
            let closes = reply.closes || !body.isWhole || !head.isKeepAlive || head.headers.contains(name: "upgrade")
            write(reply, to: head, closes: closes, context)
            if closes { end(context) } else { next(context) }
        }
    }

    private func write(
        _ reply: Response, to head: HTTPRequestHead?, closes: Bool, _ context: ChannelHandlerContext
    ) {
        var headers = reply.headers
        origins?.add(to: &headers, for: head)
        headers.add(name: "date", value: HTTPHeaders.date(time(nil)))
        let length = reply.body.readableBytes + (reply.rest?.range.count ?? 0)
        headers.replaceOrAdd(name: "content-length", value: String(length))
        if closes, reply.status != .switchingProtocols { headers.replaceOrAdd(name: "connection", value: "close") }
        if !closes, head?.version == .http1_0 { headers.replaceOrAdd(name: "connection", value: "keep-alive") }
        let version = head?.version ?? .http1_1
        context.write(
            wrapOutboundOut(.head(HTTPResponseHead(version: version, status: reply.status, headers: headers))),
            promise: nil)
        unwritten += 1
        let bound = NIOLoopBound((handler: self, context: context), eventLoop: context.eventLoop)
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.whenComplete { _ in
            let (handler, context) = bound.value
            reply.held?.set(nil)
            handler.unwritten -= 1
            switch handler.state {
            case .writing: handler.next(context)
            case .ending: handler.end(context)
            case .waitingForHead, .gathering, .answering, .lingering, .upgraded, .closed: break
            }
        }
        guard head?.method != .HEAD, length > 0 else {
            return context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: written)
        }
        write(reply.body, then: reply.rest, written, context)
    }

    /// The next part is read only once the kernel has taken this one, and each has its own deadline.
    private func write(
        _ part: ByteBuffer, then rest: StreamedBody?, _ written: EventLoopPromise<Void>,
        _ context: ChannelHandlerContext
    ) {
        guard let rest, !rest.range.isEmpty else {
            context.write(wrapOutboundOut(.body(.byteBuffer(part))), promise: nil)
            return context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: written)
        }
        let eventLoop = context.eventLoop
        let bound = NIOLoopBound((handler: self, context: context), eventLoop: eventLoop)
        let next = context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(part))))
            .flatMap { eventLoop.makeFutureWithTask { try await rest.read(rest.range) } }
        next.whenComplete { result in
            let (handler, context) = bound.value
            guard case .success(let part) = result, context.channel.isActive else {
                handler.state = .closed
                context.close(promise: nil)
                return written.fail(ChannelError.ioOnClosedChannel)
            }
            handler.arm(handler.limits.writeMilliseconds, context)
            let rest = StreamedBody(range: rest.range.dropFirst(part.readableBytes), read: rest.read)
            handler.write(part, then: rest, written, context)
        }
    }

    private func next(_ context: ChannelHandlerContext) {
        guard unwritten == 0 else {
            state = .writing
            return arm(limits.writeMilliseconds, context)
        }
        state = .waitingForHead
        reads = 0
        overhead.beginMessage()
        arm(limits.idleMilliseconds, context)
        while let part = waiting.popFirst() {
            take(part, context)
            if case .answering = state { return }
        }
        guard !inputEnded else { return end(context) }
        if case .gathering(let head) = state { return answer(head, context) }
        _ = context.channel.setOption(.autoRead, value: true)
    }

    private func install(_ upgrade: HTTPUpgrade, _ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        state = .upgraded
        let response = HTTPResponseHead(version: head.version, status: .switchingProtocols, headers: upgrade.headers)
        context.write(wrapOutboundOut(.head(response)), promise: nil)
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        let channel = context.channel
        let pipeline = context.pipeline.syncOperations
        guard let decoder = try? pipeline.context(handlerType: ByteToMessageHandler<HTTPRequestDecoder>.self),
            let encoder = try? pipeline.context(handlerType: HTTPResponseEncoder.self)
        else {
            upgrade.abandon()
            return context.close(promise: nil)
        }
        // The encoder goes first, since the new handlers may write while they are added; the decoder last, since it
        // hands on what was received behind the request.
        pipeline.removeHandler(context: encoder, promise: nil)
        pipeline.removeHandler(overhead, promise: nil)
        do {
            try upgrade.install(channel)
        } catch {
            return context.close(promise: nil)
        }
        pipeline.removeHandler(context: context, promise: nil)
        let removed = channel.eventLoop.makePromise(of: Void.self)
        removed.futureResult.whenComplete { _ in
            // In this order, because the new handlers may stop the reading again.
            _ = channel.setOption(.autoRead, value: true)
            channel.pipeline.fireChannelReadComplete()
        }
        pipeline.removeHandler(context: decoder, promise: removed)
    }

    // MARK: Ending

    private func finish(with problem: Problem, _ context: ChannelHandlerContext) {
        write(problem.reply, to: nil, closes: true, context)
        end(context)
    }

    /// Shuts down our side once everything is written, then closes when the client does or the time is up. Closing with
    /// unread bytes would reset the connection, and the client might lose the response.
    private func end(_ context: ChannelHandlerContext) {
        if unwritten > 0 {
            if case .ending = state { return }
            state = .ending
            arm(limits.writeMilliseconds, context)
        } else if inputEnded {
            return context.close(promise: nil)
        } else {
            state = .lingering
            context.close(mode: .output, promise: nil)
            arm(limits.lingerMilliseconds, context)
        }
        waiting.removeAll()
        _ = context.channel.setOption(.autoRead, value: true)
    }

    /// Starts a deadline. While it waits for the client rather than the service, the connection counts as idle.
    private func arm(_ milliseconds: Int, _ context: ChannelHandlerContext) {
        disarm()
        let isWithService = if case .answering = state { !body.isAwaited } else { false }
        if !isWithService { place = gate?.wait(context.channel) }
        let bound = NIOLoopBound((handler: self, context: context), eventLoop: context.eventLoop)
        deadline = context.eventLoop.scheduleTask(in: .milliseconds(Int64(milliseconds))) {
            let (handler, context) = bound.value
            handler.expired(context)
        }
    }

    private func disarm() {
        deadline?.cancel()
        if let place { gate?.resume(place) }
        place = nil
    }

    private func expired(_ context: ChannelHandlerContext) {
        switch state {
        case .answering where body.isAwaited:
            body.fail(Problem(.requestTimeout, "timeout", "the body did not arrive in time"))
            arm(limits.answerMilliseconds, context)
        case .answering(let head):
            work?.cancel()
            write(
                Problem.unavailable("no answer in time; the outcome is unknown").reply, to: head, closes: true, context)
            end(context)
        case .waitingForHead, .gathering, .writing, .ending, .lingering: context.close(promise: nil)
        case .upgraded, .closed: break
        }
    }
}
