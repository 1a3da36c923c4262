internal import NIOCore
internal import NIOHPACK
internal import NIOHTTP1
internal import NIOHTTP2
internal import NIOTLS
internal import RoostAPI
internal import RoostHTTPClient

/// One client connection to an HTTP/2 server, as a channel handler that follows NIO's HTTP/2 codec in the pipeline. A
/// request is only two frames (headers and data), so its stream needs no child channel.
final class HTTP2Connection: ChannelInboundHandler {
    typealias InboundIn = HTTP2Frame

    /// One request, and as much of its response as has arrived.
    struct Call {
        let path: String
        let headers: HPACKHeaders
        let body: ByteBuffer
        let promise: EventLoopPromise<OutboundResponse>
        let deadline: NIODeadline
        var response = OutboundResponse(status: 0)
    }

    /// The largest body of a response. After a larger one, the connection is replaced.
    private static let maxResponseBytes = 16_384
    /// The time between pings. They keep a NAT from forgetting the connection, and reveal a connection that is dead.
    private static let pingInterval = TimeAmount.seconds(60)

    /// Whether the connection takes no new requests. A retired connection closes when its last request has finished.
    private(set) var isRetired = false
    /// The pseudo-headers that every request begins with.
    private let common: HPACKHeaders
    private let pathPrefix: String
    private let loop: any EventLoop
    private let lingering: TimeAmount
    private var channel: (any Channel)?
    private var waiting: ArraySlice<Call> = []
    private var streams: [HTTP2StreamID: Call] = [:]
    private var nextStream: Int32 = 1
    /// The most concurrent streams that the server allows. It is nil until the server's settings arrive, and nothing is
    /// sent before then, because Apple's push service allows only one stream at first.
    private var maxStreams: Int?
    private var unacknowledgedBytes = 0
    private var isSendPlanned = false
    private var hasHeard = true
    private var timer: Scheduled<Void>?
    private var farewell: String?

    init(to url: HTTPURL, on loop: any EventLoop, lingering: TimeAmount) {
        common = [
            ":method": "POST", ":scheme": url.origin.isSecure ? "https" : "http", ":authority": url.origin.hostHeader,
        ]
        pathPrefix = url.target == "/" ? "" : url.target
        self.loop = loop
        self.lingering = lingering
    }

    func begin(_ dialled: Result<any Channel, any Error>) {
        do {
            let channel = try dialled.get()
            self.channel = channel
            guard channel.isActive, !isRetired || !waiting.isEmpty else { throw HTTPClient.Failure.closed }
            let settings = [HTTP2Setting(parameter: .enablePush, value: 0)] + nioDefaultSettings
            try channel.pipeline.syncOperations.addHandlers(
                NIOHTTP2Handler(mode: .client, initialSettings: settings), self)
            if !isRetired { ping() }
        } catch {
            close(because: HTTPClient.describe(error))
        }
    }

    func add(_ request: Call) {
        waiting.append(request)
        planSend()
    }

    func retire() {
        guard !isRetired else { return }
        isRetired = true
        timer?.cancel()
        timer = loop.assumeIsolated().scheduleTask(in: lingering) { self.close(because: "no answer in time") }
        planSend()
    }

    private func close(because reason: String) {
        isRetired = true
        timer?.cancel()
        let requests = Array(streams.values) + waiting
        streams = [:]
        waiting = []
        for request in requests { request.promise.fail(OutboundError.failed(farewell ?? reason)) }
        channel.take()?.close(promise: nil)
    }

    private func ping() {
        hasHeard = false
        timer = loop.assumeIsolated().scheduleTask(in: Self.pingInterval) {
            guard self.hasHeard else { return self.close(because: "no answer in time") }
            self.write(.ping(HTTP2PingData(), ack: false))
            self.channel?.flush()
            self.ping()
        }
    }

    // MARK: Writing

    /// Schedules `send` after the work that is already queued on the event loop, so that many requests share one write.
    private func planSend() {
        guard !isSendPlanned else { return }
        isSendPlanned = true
        loop.assumeIsolated().execute {
            self.isSendPlanned = false
            self.send()
        }
    }

    private func send() {
        while streams.count < maxStreams ?? 0, let request = waiting.popFirst() {
            // The request has timed out. Its caller has been told so and will retry, so the request must not be sent.
            if request.deadline <= loop.now { continue }
            let stream = HTTP2StreamID(nextStream)
            nextStream += 2
            if nextStream > 1 << 30 { retire() }
            streams[stream] = request
            var headers = common
            headers.add(name: ":path", value: pathPrefix + request.path, indexing: .nonIndexable)
            headers.add(contentsOf: request.headers)
            write(.headers(.init(headers: headers)), on: stream)
            write(.data(.init(data: .byteBuffer(request.body), endStream: true)), on: stream)
        }
        if waiting.isEmpty { waiting = [] }
        channel?.flush()
        if isRetired, streams.isEmpty, waiting.isEmpty { close(because: "") }
    }

    private func write(_ payload: HTTP2Frame.FramePayload, on stream: HTTP2StreamID = .rootStream) {
        channel?.write(HTTP2Frame(streamID: stream, payload: payload), promise: nil)
    }

    // MARK: Reading

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        hasHeard = true
        switch frame.payload {
        case .settings(.settings(let settings)):
            maxStreams = settings.last { $0.parameter == .maxConcurrentStreams }?.value ?? maxStreams ?? 100
            planSend()
        case .headers(let head):
            if let status = head.headers.first(name: ":status").flatMap({ Int($0) }) {
                let headers = HTTPHeaders(head.headers.filter { $0.name.first != ":" }.map { ($0.name, $0.value) })
                streams[frame.streamID]?.response = OutboundResponse(status: status, headers: headers)
            }
            if head.endStream { finish(frame.streamID) }
        case .data(let part):
            receive(part, on: frame.streamID)
        case .goAway(_, let code, let details):
            let text = details.map { ", " + $0.printable() } ?? ""
            farewell = "the server has ended the connection (code \(code.networkCode)\(text))"
            retire()
            for request in exchange(&waiting, with: []) { request.promise.fail(OutboundError.failed(farewell ?? "")) }
        default: break
        }
    }

    private func receive(_ part: HTTP2Frame.FramePayload.Data, on stream: HTTP2StreamID) {
        guard case .byteBuffer(let bytes) = part.data else { return }
        unacknowledgedBytes += bytes.readableBytes + (part.paddingBytes.map { $0 + 1 } ?? 0)
        if unacknowledgedBytes >= Self.maxResponseBytes {
            write(.windowUpdate(windowSizeIncrement: exchange(&unacknowledgedBytes, with: 0)))
            planSend()
        }
        streams[stream]?.response.body.writeImmutableBuffer(bytes)
        if streams[stream]?.response.body.readableBytes ?? 0 > Self.maxResponseBytes {
            return close(because: "an answer is too large")
        }
        if part.endStream { finish(stream) }
    }

    private func finish(_ stream: HTTP2StreamID) {
        if let request = streams.removeValue(forKey: stream) { request.promise.succeed(request.response) }
        planSend()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let closed = event as? StreamClosedEvent {
            let request = streams.removeValue(forKey: closed.streamID)
            request?.promise.fail(OutboundError.failed(farewell ?? "the server has reset the stream"))
            planSend()
        } else if case .handshakeCompleted(let name)? = event as? TLSUserEvent, name != "h2" {
            close(because: "the server does not speak HTTP/2")
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        let isGarbled = maxStreams == nil && error is any NIOHTTP2Error
        close(because: isGarbled ? "the server does not speak HTTP/2" : HTTPClient.describe(error))
    }

    func channelInactive(context: ChannelHandlerContext) {
        close(because: maxStreams == nil ? "the server does not speak HTTP/2" : "\(HTTPClient.Failure.closed)")
    }
}

extension ByteBuffer {
    /// Returns the first 200 bytes as printable ASCII, so that another server's text is safe to put into a log line.
    func printable() -> String {
        let words = readableBytesView.prefix(200).split { !(0x21...0x7e).contains($0) }
        return words.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
    }
}
