package import NIOCore
internal import NIOTLS

/// A channel handler that speaks TLS. It reports a finished handshake to the handlers behind it with
/// `TLSUserEvent.handshakeCompleted`, and a failure with a `TLSError`. It keeps no buffer while the connection is idle.
///
/// A flush goes straight to the socket, so the channel's `isWritable` stays accurate. Only data that is written before
/// the end of the handshake waits in the handler.
///
/// The handler uses the system's OpenSSL, which is linked dynamically and so gets security fixes without a new build of
/// Roost. `swift-nio-ssl` performs handshakes on the event loop and keeps its buffers, so an idle session would take a
/// third more memory, and five times as much once it has carried 100 kB each way. OpenSSL's state still takes most of
/// an idle session's memory. Extracting the keys would free it, but would need a record layer of our own.
package final class TLSHandler: ChannelDuplexHandler {
    package typealias InboundIn = ByteBuffer
    package typealias InboundOut = ByteBuffer
    package typealias OutboundIn = ByteBuffer
    package typealias OutboundOut = ByteBuffer

    private enum State {
        case shaking
        /// A thread of the `HandshakeQueue` is using the connection. A request to read from the socket, and the end of
        /// the socket's input, are remembered until that step has finished.
        case computing(HandshakeQueue.Step, wantsRead: Bool, sawEnd: Bool)
        case open
        /// The alert `close_notify` is being written to the socket.
        case closing
        case closed
    }

    /// How long closing waits for the socket to accept the remaining output.
    private static let closeTimeout = TimeAmount.seconds(1)

    private let connection: TLSConnection
    private let queue: HandshakeQueue?
    private var state = State.shaking
    /// The received bytes that are not processed yet. They are less than one record, except during the handshake.
    private var input = ByteBuffer()
    private var unflushed = ByteBuffer()
    private var unflushedPromise: EventLoopPromise<Void>?
    private var hasInputEnded = false
    private var hasOutputEnded = false

    init(_ connection: TLSConnection, queue: HandshakeQueue? = nil) {
        self.connection = connection
        self.queue = queue
    }

    /// The other end's certificate. It is nil unless the handshake is complete and the connection is open.
    package var peerCertificate: TLSCertificate? { if case .open = state { connection.peerCertificate } else { nil } }

    // MARK: The handshake

    package func handlerAdded(context: ChannelHandlerContext) {
        if context.channel.isActive { sayHello(context) }
    }

    package func channelActive(context: ChannelHandlerContext) {
        context.fireChannelActive()
        sayHello(context)
    }

    private func sayHello(_ context: ChannelHandlerContext) {
        if case .server = connection.role { return }
        if case .shaking = state, !connection.hasBegun { computeStep(context) }
    }

    private func continueHandshake(_ context: ChannelHandlerContext) {
        do {
            guard try TLSRecord.length(in: input) != nil else { return }
        } catch {
            return fail(error, context)
        }
        if queue?.isFull == true, !connection.hasBegun {
            context.writeAndFlush(wrapOutboundOut(TLSRecord.fatal(.internalError)), promise: nil)
            return fail(.busy, context)
        }
        computeStep(context)
    }

    private func computeStep(_ context: ChannelHandlerContext) {
        let compute = { @Sendable [connection, records = exchange(&input, with: ByteBuffer())] in
            var rest = records
            let isComplete = Result { () throws(TLSError) in try connection.shakeHands(&rest) }
            return (isComplete, rest)
        }
        guard let queue else { return finishStep(compute(), context) }
        let bound = NIOLoopBound((handler: self, context: context), eventLoop: context.eventLoop)
        let step = queue.submit { [loop = context.eventLoop] in
            let outcome = compute()
            loop.execute { bound.value.handler.resume(with: outcome, bound.value.context) }
        }
        state = .computing(step, wantsRead: false, sawEnd: false)
    }

    private func resume(with outcome: (Result<Bool, TLSError>, ByteBuffer), _ context: ChannelHandlerContext) {
        guard case .computing(_, let wantsRead, let sawEnd) = state else { return }
        state = .shaking
        finishStep(outcome, context)
        if sawEnd { userInboundEventTriggered(context: context, event: ChannelEvent.inputClosed) }
        if wantsRead { read(context: context) }
    }

    private func finishStep(
        _ outcome: (isComplete: Result<Bool, TLSError>, rest: ByteBuffer), _ context: ChannelHandlerContext
    ) {
        append(exchange(&input, with: outcome.rest), to: &input)
        switch outcome.isComplete {
        case .failure(let error): fail(error, context)
        case .success(false):
            sendOutput(context)
            if case .shaking = state { continueHandshake(context) }
        case .success(true):
            state = .open
            flush(context: context)
            guard case .open = state else { return }
            context.fireUserInboundEventTriggered(
                TLSUserEvent.handshakeCompleted(negotiatedProtocol: connection.negotiatedProtocol))
            if deliver(context), queue != nil { context.fireChannelReadComplete() }
        }
    }

    // MARK: Reading

    package func read(context: ChannelHandlerContext) {
        guard case .computing(let step, _, let sawEnd) = state else { return context.read() }
        state = .computing(step, wantsRead: true, sawEnd: sawEnd)
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !hasInputEnded else { return }
        append(unwrapInboundIn(data), to: &input)
        switch state {
        case .shaking: continueHandshake(context)
        case .open: deliver(context)
        case .computing, .closing, .closed: break
        }
    }

    /// Decrypts the input, and passes its content to the next handler. Returns true if content was passed on and more
    /// may follow.
    @discardableResult
    private func deliver(_ context: ChannelHandlerContext) -> Bool {
        guard case .open = state else { return false }
        var content = ByteBuffer()
        let goesOn = Result { () throws(TLSError) in try connection.decrypt(&input, into: &content) }
        if input.readableBytes == 0 { input = ByteBuffer() }
        if content.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(content)) }
        if case .success(true) = goesOn {
            // OpenSSL responds to a few records by itself, such as an attempt to renegotiate. These responses must not
            // pile up, so the connection fails if the other end does not read them.
            let response = connection.takeOutput()
            if response.readableBytes > 0 {
                context.writeAndFlush(wrapOutboundOut(response), promise: nil)
                if !context.channel.isWritable { fail(.failed("it does not read the answers of TLS"), context) }
            }
            return content.readableBytes > 0
        }
        // The input has ended or failed. Handlers act on what they have read only at `channelReadComplete`, so that
        // event must reach them before the end does.
        context.fireChannelReadComplete()
        guard case .open = state else { return false }
        hasInputEnded = true
        if case .failure(let error) = goesOn {
            fail(error, context)
        } else if (try? context.channel.syncOptions?.getOption(.allowRemoteHalfClosure)) == true {
            context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        } else {
            close(context: context, mode: .all, promise: nil)
        }
        return false
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event as? ChannelEvent == .inputClosed else { return context.fireUserInboundEventTriggered(event) }
        switch state {
        case .computing(let step, let wantsRead, _): state = .computing(step, wantsRead: wantsRead, sawEnd: true)
        case .shaking: fail(.closedInHandshake, context)
        case .open where !hasInputEnded:
            hasInputEnded = true
            context.fireErrorCaught(TLSError.truncated)
            context.fireUserInboundEventTriggered(event)
        case .open, .closing, .closed: break
        }
    }

    package func channelInactive(context: ChannelHandlerContext) {
        let error: TLSError? =
            switch state {
            case .shaking, .computing: .closedInHandshake
            case .open: hasInputEnded ? nil : .truncated
            case .closing, .closed: nil
            }
        abandon()
        if let error { context.fireErrorCaught(error) }
        context.fireChannelInactive()
    }

    // MARK: Writing

    package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard !hasOutputEnded else { return promise?.fail(ChannelError.ioOnClosedChannel) ?? () }
        append(unwrapOutboundIn(data), to: &unflushed)
        unflushedPromise.setOrCascade(to: promise)
    }

    /// Encrypts and sends everything that was written since the last flush. Those writes share TLS records.
    package func flush(context: ChannelHandlerContext) {
        guard case .open = state else { return }
        do {
            try connection.encrypt(exchange(&unflushed, with: ByteBuffer()))
        } catch {
            return fail(error, context)
        }
        sendOutput(context, promise: unflushedPromise.take())
    }

    private func sendOutput(_ context: ChannelHandlerContext, promise: EventLoopPromise<Void>? = nil) {
        let output = connection.takeOutput()
        if output.readableBytes > 0 || promise != nil {
            context.writeAndFlush(wrapOutboundOut(output), promise: promise)
        }
    }

    /// Appends `bytes` to `buffer`. Nothing is copied if `buffer` is empty, as it mostly is.
    private func append(_ bytes: ByteBuffer, to buffer: inout ByteBuffer) {
        guard buffer.readableBytes > 0 else { return buffer = bytes }
        buffer.discardReadBytes()
        buffer.writeImmutableBuffer(bytes)
    }

    // MARK: Closing

    package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        guard mode != .input else { return promise?.fail(ChannelError.operationUnsupported) ?? () }
        flush(context: context)
        switch state {
        case .closing: context.channel.closeFuture.cascade(to: promise)
        case .shaking, .computing, .closed:
            abandon()
            context.close(promise: promise)
        case .open:
            if mode == .all {
                state = .closing
                hasInputEnded = true
            }
            hasOutputEnded = true
            connection.endOutput()
            let written = context.eventLoop.makePromise(of: Void.self)
            let timeout =
                mode == .all ? context.eventLoop.scheduleTask(in: Self.closeTimeout) { written.succeed() } : nil
            written.futureResult.assumeIsolated().whenComplete { _ in
                timeout?.cancel()
                context.close(mode: mode, promise: promise)
            }
            sendOutput(context, promise: written)
        }
    }

    package func handlerRemoved(context: ChannelHandlerContext) { abandon() }

    /// Sends the alert that OpenSSL has produced, if any, reports the error, and closes the channel.
    private func fail(_ error: TLSError, _ context: ChannelHandlerContext) {
        abandon()
        sendOutput(context)
        context.fireErrorCaught(error)
        context.close(promise: nil)
    }

    private func abandon() {
        if case .computing(let step, _, _) = state { step.cancel() }
        state = .closed
        hasInputEnded = true
        hasOutputEnded = true
        input = ByteBuffer()
        unflushed = ByteBuffer()
        unflushedPromise.take()?.fail(ChannelError.ioOnClosedChannel)
    }
}
