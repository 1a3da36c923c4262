internal import NIOCore
internal import NIOHTTP1

/// A request on its way. Whatever completes `response` first ends the call: the answer, an error, the time-out or
/// cancellation.
final class Call {
    let origin: HTTPURL.Origin
    let head: HTTPRequestHead
    let body: ByteBuffer?
    let maxResponseBytes: Int
    let response: EventLoopPromise<HTTPClient.Response>
    var connection: Connection?
    var hasEnded = false

    init(
        to origin: HTTPURL.Origin, _ head: HTTPRequestHead, body: ByteBuffer?, maxResponseBytes: Int,
        response: EventLoopPromise<HTTPClient.Response>
    ) {
        self.origin = origin
        self.head = head
        self.body = body
        self.maxResponseBytes = maxResponseBytes
        self.response = response
    }
}

/// Carries one call at a time.
final class Connection: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    let origin: HTTPURL.Origin
    var idleTimer: Scheduled<Void>?
    /// Whether the last request and its response were both complete, and neither side has asked to close.
    private(set) var isReusable = false
    private let channel: any Channel
    private let overhead: OverheadLimit
    private var call: Call?
    private var received: HTTPClient.Response?
    private var isRequestWritten = false

    init(_ channel: any Channel, to origin: HTTPURL.Origin) throws {
        overhead = try channel.pipeline.syncOperations.handler(type: OverheadLimit.self)
        self.channel = channel
        self.origin = origin
    }

    func send(_ call: Call) {
        idleTimer?.cancel()
        overhead.beginMessage()
        self.call = call
        call.connection = self
        isReusable = false
        isRequestWritten = false
        channel.write(HTTPClientRequestPart.head(call.head), promise: nil)
        if let body = call.body { channel.write(HTTPClientRequestPart.body(.byteBuffer(body)), promise: nil) }
        channel.writeAndFlush(HTTPClientRequestPart.end(nil)).assumeIsolated().whenSuccess {
            self.isRequestWritten = true
        }
    }

    func close(because error: any Error = HTTPClient.Failure.closed) {
        idleTimer?.cancel()
        isReusable = false
        call.take()?.response.fail(error)
        channel.close(promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let call else { return close() }
        switch unwrapInboundIn(data) {
        case .head(let head):
            received = HTTPClient.Response(head: head)
        case .body(let bytes):
            overhead.received(body: bytes)
            received?.body.writeImmutableBuffer(bytes)
            if let received, received.body.readableBytes > call.maxResponseBytes {
                close(because: HTTPClient.Failure.responseTooLarge(status: received.status))
            }
        case .end:
            guard let response = received.take() else { return close() }
            self.call = nil
            isReusable =
                isRequestWritten && call.head.isKeepAlive && response.head.isKeepAlive
                && response.head.status != .switchingProtocols
            call.response.succeed(response)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { close(because: error) }

    func channelInactive(context: ChannelHandlerContext) { close() }
}
