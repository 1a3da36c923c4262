package import NIOCore
internal import RoostProtocol

/// Receives a WebSocket's events, on the channel's event loop.
package protocol WebSocketDelegate: AnyObject {
    /// All that one read of the socket brought; the payload of each is one text message. Empty if it was only a
    /// ping, or a part of a message.
    func webSocketReceived(_ messages: [ByteBuffer])
    /// The connection is gone, and nothing more follows. `code` is nil if the peer said none (RFC 6455: 1006).
    func webSocketClosed(code: UInt16?, reason: String)
    func webSocketWritabilityChanged(_ writable: Bool)
}

/// The client's end of an upgraded connection: raw bytes below, batches of text messages above. Answers pings, and
/// keeps the close handshake with a deadline.
package final class WebSocketHandler: ChannelDuplexHandler {
    package typealias InboundIn = ByteBuffer
    package typealias InboundOut = Never
    /// One text message. Flushed as the caller says.
    package typealias OutboundIn = ByteBuffer
    package typealias OutboundOut = ByteBuffer

    private static let closeTimeout = TimeAmount.seconds(2)

    private var reader: WebSocketReader
    private let randomMask: Bool
    private weak var delegate: (any WebSocketDelegate)?
    /// Nil after the server's first frame. A refused session starts with an `error` and then closes.
    private var opening: EventLoopPromise<any Channel>?
    private var refusal: ByteBuffer?
    private var batch: [ByteBuffer] = []
    /// Something was received since the delegate was last called.
    private var heard = false
    private var out = ByteBuffer()
    private var closeSent = false
    private var closeReceived: (code: UInt16?, reason: String)?
    private var context: ChannelHandlerContext?

    /// - Parameter opening: succeeds when the session has begun.
    package init(
        maxMessage: Int, randomMask: Bool, delegate: any WebSocketDelegate, opening: EventLoopPromise<any Channel>
    ) {
        self.opening = opening
        reader = WebSocketReader(maxFrame: maxMessage, isMasked: false)
        self.randomMask = randomMask
        self.delegate = delegate
    }

    package func handlerAdded(context: ChannelHandlerContext) { self.context = context }
    package func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    private var mask: UInt32 { randomMask ? UInt32.random(in: 1...UInt32.max) : 0 }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        // A part of a long frame is a sign of life too.
        heard = true
        var events: [WebSocketReader.Event] = []
        reader.read(unwrapInboundIn(data), into: &events)
        for event in events { take(event, context) }
    }

    private func take(_ input: WebSocketReader.Event, _ context: ChannelHandlerContext) {
        switch input {
        case .text(let text): batch.append(text)
        case .failed(let code, let reason): close(context, code: code, reason: reason)
        case .ping(let payload):
            guard !closeSent else { return }
            WebSocketFrames.write(.pong, payload, mask: mask, into: &out)
            flush(context: context)
        case .pong: break
        case .close(let code, let reason):
            closeReceived = (code, reason)
            close(context, code: code ?? 1000, reason: "")
            context.close(promise: nil)
        }
    }

    package func channelReadComplete(context: ChannelHandlerContext) {
        guard heard else { return }
        heard = false
        let messages = batch
        batch.removeAll(keepingCapacity: true)
        if let opening {
            guard let first = messages.first else { return }
            if case .error? = try? ServerFrame(parsing: first) { refusal = refusal ?? first }
            guard refusal == nil else { return }
            self.opening = nil
            opening.succeed(context.channel)
        }
        delegate?.webSocketReceived(messages)
    }

    package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard !closeSent else {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        WebSocketFrames.write(.text, unwrapOutboundIn(data), mask: mask, into: &out)
        // Many small frames go out as one buffer; a promise is fulfilled by the flush that follows.
        if promise != nil || out.readableBytes > 65_536 { drain(context, promise) }
    }

    package func flush(context: ChannelHandlerContext) {
        drain(context, nil)
        context.flush()
    }

    private func drain(_ context: ChannelHandlerContext, _ promise: EventLoopPromise<Void>?) {
        guard out.readableBytes > 0 else {
            promise?.succeed()
            return
        }
        let capacity = min(out.writerIndex, 65_536)
        context.write(wrapOutboundOut(out), promise: promise)
        out = context.channel.allocator.buffer(capacity: capacity)
    }

    /// Begins the close handshake; the connection ends with it, or at the deadline. On the event loop.
    package func close(code: UInt16, reason: String) {
        guard let context else { return }
        close(context, code: code, reason: reason)
    }

    private func close(_ context: ChannelHandlerContext, code: UInt16, reason: String) {
        guard !closeSent else { return }
        WebSocketFrames.writeClose(code: code, reason: reason, mask: mask, into: &out)
        flush(context: context)
        closeSent = true
        let channel = context.channel
        context.eventLoop.scheduleTask(in: Self.closeTimeout) { channel.close(promise: nil) }
    }

    package func channelWritabilityChanged(context: ChannelHandlerContext) {
        delegate?.webSocketWritabilityChanged(context.channel.isWritable)
        context.fireChannelWritabilityChanged()
    }

    package func channelInactive(context: ChannelHandlerContext) {
        channelReadComplete(context: context)
        if let opening {
            guard refusal == nil, closeReceived != nil else {
                return opening.fail(DialError(refusal, closeCode: closeReceived?.code))
            }
            // It ended as soon as it had begun.
            opening.succeed(context.channel)
        }
        delegate?.webSocketClosed(code: closeReceived?.code, reason: closeReceived?.reason ?? "")
        delegate = nil
        context.fireChannelInactive()
    }

    package func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
