internal import NIOCore
internal import NIOHTTP1

/// A request on its way. Whatever completes `response` first ends the call: the answer, an error, the time-out or
/// cancellation.
final class Call {
    let origin: HTTPURL.Origin
    let route: CallRoute
    let head: HTTPRequestHead
    let body: ByteBuffer?
    let maxResponseBytes: Int
    let isRepeatable: Bool
    let response: EventLoopPromise<HTTPClient.Response>
    var onProgress: (@Sendable (Int) -> Void)?
    var onHead: (@Sendable () -> Void)?
    /// When the last part of the response arrived.
    var heardAt: NIODeadline?
    var timer: Scheduled<Void>?
    var acceptsPartialBody: Bool = false
    var cutsLongBody: Bool = false
    var connection: Connection?
    var hasEnded = false

    init(
        to origin: HTTPURL.Origin, by route: CallRoute, _ head: HTTPRequestHead, body: ByteBuffer?,
        maxResponseBytes: Int,
        isRepeatable: Bool, response: EventLoopPromise<HTTPClient.Response>
    ) {
        self.origin = origin
        self.route = route
        self.head = head
        self.body = body
        self.maxResponseBytes = maxResponseBytes
        self.isRepeatable = isRepeatable
        self.response = response
    }

    func timeIsUp() {
        guard cutsLongBody, let part = connection?.received else { return response.fail(HTTPClient.Failure.timedOut) }
        response.succeed(part)
    }
}

/// Carries one call at a time.
final class Connection: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    let origin: HTTPURL.Origin
    var idleTimer: Scheduled<Void>?
    private(set) var idleTime = TimeAmount.zero
    /// Whether the last request and its response were both complete, and neither side has asked to close.
    private(set) var isReusable = false
    private let channel: any Channel
    private let overhead: OverheadLimit
    private let arrival = Arrival()
    private var call: Call?
    private var sendElsewhere: ((Call) -> Void)?
    private(set) var received: HTTPClient.Response?
    private var isRequestWritten = false

    init(_ channel: any Channel, to origin: HTTPURL.Origin) throws {
        overhead = try channel.pipeline.syncOperations.handler(type: OverheadLimit.self)
        self.channel = channel
        self.origin = origin
        try channel.pipeline.syncOperations.addHandler(arrival)
        try channel.pipeline.syncOperations.addHTTPClientHandlers()
    }

    /// How long a connection is kept without a call: less than its server keeps it, so that few requests cross its close.
    static func idleTime(after headers: HTTPHeaders) -> TimeAmount {
        let limit = headers.keepAliveSeconds.map { Int64($0) * 1_000 } ?? .max
        return .milliseconds(min(30_000, max(limit - 1_000, limit / 2)))
    }

    /// - Parameter sendElsewhere: takes the call over if the server turns out to have given up this connection.
    func send(_ call: Call, ifStale sendElsewhere: ((Call) -> Void)? = nil) {
        idleTimer?.cancel()
        overhead.beginMessage()
        arrival.hasBegun = false
        self.sendElsewhere = sendElsewhere
        self.call = call
        call.connection = self
        isReusable = false
        isRequestWritten = false
        channel.write(HTTPClientRequestPart.head(call.head), promise: nil)
        if let body = call.body { write(body, telling: call.onProgress) }
        channel.writeAndFlush(HTTPClientRequestPart.end(nil)).assumeIsolated().whenSuccess {
            self.isRequestWritten = true
        }
    }

    private func write(_ body: ByteBuffer, telling onProgress: (@Sendable (Int) -> Void)?) {
        guard let onProgress else { return channel.write(HTTPClientRequestPart.body(.byteBuffer(body)), promise: nil) }
        var rest = body
        let step = max(65_536, body.readableBytes / 100)
        while rest.readableBytes > 0, let part = rest.readSlice(length: min(step, rest.readableBytes)) {
            let written = body.readableBytes - rest.readableBytes
            channel.write(HTTPClientRequestPart.body(.byteBuffer(part))).whenSuccess { onProgress(written) }
        }
    }

    func close(because error: any Error = HTTPClient.Failure.closed) {
        idleTimer?.cancel()
        isReusable = false
        sendElsewhere = nil
        call.take()?.response.fail(error)
        channel.close(promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let call else { return close() }
        call.heardAt = context.eventLoop.now
        switch unwrapInboundIn(data) {
        case .head(let head):
            // Some servers announce with 408 that they close an idle connection.
            if head.status == .requestTimeout, handOver() { return }
            received = HTTPClient.Response(head: head)
            call.onHead?()
        case .body(let bytes):
            overhead.received(body: bytes)
            received?.body.writeImmutableBuffer(bytes)
            if var received, received.body.readableBytes > call.maxResponseBytes {
                received.body.moveWriterIndex(to: call.maxResponseBytes)
                if call.cutsLongBody { self.call.take()?.response.succeed(received) }
                close(because: HTTPClient.Failure.responseTooLarge(status: received.status))
            }
        case .end:
            guard let response = received.take() else { return close() }
            (self.call, sendElsewhere) = (nil, nil)
            idleTime = Self.idleTime(after: response.head.headers)
            isReusable =
                isRequestWritten && call.head.isKeepAlive && response.head.isKeepAlive
                && response.head.status != .switchingProtocols && idleTime > .zero
            call.response.succeed(response)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if call?.acceptsPartialBody == true, let response = received.take() {
            call.take()?.response.succeed(response)
            return close()
        }
        if arrival.hasBegun || !handOver() { close(because: error) }
    }

    func channelInactive(context: ChannelHandlerContext) {
        errorCaught(context: context, error: HTTPClient.Failure.closed)
    }

    /// Returns false if the call may not be repeated.
    private func handOver() -> Bool {
        guard let sendElsewhere, let call = call.take() else { return false }
        close()
        call.connection = nil
        sendElsewhere(call)
        return true
    }
}

/// Notes the first byte of an answer. It stands behind TLS, whose own bytes do not count, and before the parser.
private final class Arrival: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    var hasBegun = false

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        hasBegun = true
        context.fireChannelRead(data)
    }
}
