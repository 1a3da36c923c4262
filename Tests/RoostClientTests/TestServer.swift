import NIOCore
import NIOHTTP1
import NIOPosix
import NIOWebSocket
import RoostModel
import RoostProtocol
import Synchronization

/// A WebSocket server that a test plays: it says what the test tells it to, and nothing by itself.
final class TestServer: Sendable {
    let port: Int
    private let channel: any Channel
    private let connections: AsyncStream<TestConnection>
    private let calls: AsyncStream<String>

    var url: String { "http://127.0.0.1:\(port)" }

    /// - Parameter status: of the answer to an upgrade that is refused; nil accepts.
    /// - Parameter body: answers each HTTP call; nil refuses them.
    /// - Parameter bodyStatus: the status of the responses that have `body`.
    /// - Parameter first: answers the first call instead.
    /// - Parameter route: answers a call by its address, unless it gives nil.
    init(
        refusingWith status: HTTPResponseStatus? = nil, answering body: String? = nil,
        status bodyStatus: HTTPResponseStatus = .ok,
        first: (@MainActor () -> String)? = nil, route: @escaping @Sendable (String) -> String? = { _ in nil }
    ) async throws {
        let first = Mutex(first)
        let (calls, callSink) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingOldest(64))
        self.calls = calls
        let (stream, sink) = AsyncStream.makeStream(of: TestConnection.self, bufferingPolicy: .bufferingOldest(64))
        connections = stream
        channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                let upgrader = NIOWebSocketServerUpgrader(
                    shouldUpgrade: { channel, head in
                        guard status == nil else { return channel.eventLoop.makeSucceededFuture(nil) }
                        return channel.eventLoop.makeSucceededFuture(["Sec-WebSocket-Protocol": "roost.v1"])
                    },
                    upgradePipelineHandler: { channel, head in
                        channel.eventLoop.makeCompletedFuture {
                            let connection = TestConnection(channel: channel, head: head)
                            try channel.pipeline.syncOperations.addHandler(TestConnectionHandler(connection))
                            sink.yield(connection)
                        }
                    })
                return channel.eventLoop.makeCompletedFuture {
                    let handler = CallHandler(status: body == nil ? status ?? .badRequest : bodyStatus, calls: callSink)
                    {
                        uri in
                        let answer = channel.eventLoop.makePromise(of: String.self)
                        if let first = first.withLock({ $0.take() }) {
                            Task { @MainActor in answer.succeed(first()) }
                        } else {
                            answer.succeed(route(uri) ?? body ?? "")
                        }
                        return answer.futureResult
                    }
                    let calling = NIOLoopBound(handler, eventLoop: channel.eventLoop)
                    try channel.pipeline.syncOperations.configureHTTPServerPipeline(
                        withServerUpgrade: (
                            upgraders: [upgrader],
                            completionHandler: { context in
                                context.pipeline.syncOperations.removeHandler(calling.value, promise: nil)
                            }
                        ))
                    try channel.pipeline.syncOperations.addHandler(calling.value)
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        port = channel.localAddress?.port ?? 0
    }

    /// The next one that connects.
    func connection() async throws -> TestConnection {
        for await connection in connections { return connection }
        throw ChannelError.eof
    }

    /// The address of the next HTTP call.
    func call() async -> String? {
        for await call in calls { return call }
        return nil
    }

    func close() async { try? await channel.close() }
}

final class TestConnection: Sendable {
    let head: HTTPRequestHead
    private let channel: any Channel
    private let frames: AsyncStream<ClientFrame>
    fileprivate let sink: AsyncStream<ClientFrame>.Continuation

    fileprivate init(channel: any Channel, head: HTTPRequestHead) {
        self.channel = channel
        self.head = head
        (frames, sink) = AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(10_000))
    }

    /// The next frame from the client; nil when it is gone.
    func frame() async -> ClientFrame? {
        for await frame in frames { return frame }
        return nil
    }

    func nextSend() async -> ClientSend? {
        while let frame = await frame() { if case .send(let send) = frame { return send } }
        return nil
    }

    func nextAck() async -> UInt64? {
        while let frame = await frame() { if case .ack(let ack) = frame { return ack.n } }
        return nil
    }

    /// With the longest heartbeat, as this server sends none.
    func welcome(
        window: Int = 4, time: Int64? = nil, nodes: [String] = [], features: [String] = MachineHarness.features
    ) {
        var frame = WelcomeFrame(
            session: SessionID(1), node: "test", user: UserID(.zero), device: DeviceID(validated: "d"),
            heartbeat: 3_600, maxFrame: 65_536, window: window, nodes: nodes)
        (frame.time, frame.features) = (time, features)
        write(frame.text)
    }

    func message(_ n: UInt64, seq: UInt64) {
        var text = ByteBuffer()
        MessageFrame.write(n: n, tail: MessageFrame.encodeTail(MachineHarness.message(seq)), into: &text)
        write(text)
    }

    func accept(_ send: ClientSend, seq: UInt64) {
        guard let id = send.id, let conversation = send.conversation else { return }
        write(AcceptedFrame(id: id, conversation: conversation, seq: seq, sentAt: 1).text)
    }

    func write(_ text: ByteBuffer) {
        channel.writeAndFlush(WebSocketFrame(fin: true, opcode: .text, data: text), promise: nil)
    }

    func close(code: UInt16) {
        var payload = ByteBuffer()
        payload.writeInteger(code)
        channel.writeAndFlush(WebSocketFrame(fin: true, opcode: .connectionClose, data: payload), promise: nil)
    }

    /// Without a word.
    func drop() { channel.close(promise: nil) }
}

private final class TestConnectionHandler: ChannelInboundHandler {
    typealias InboundIn = WebSocketFrame
    typealias OutboundOut = WebSocketFrame
    private let connection: TestConnection

    init(_ connection: TestConnection) { self.connection = connection }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        switch frame.opcode {
        case .text:
            if let parsed = try? ClientFrame(parsing: frame.unmaskedData, contentLimit: 65_536) {
                connection.sink.yield(parsed)
            }
        case .connectionClose: context.close(promise: nil)
        default: break
        }
    }

    func channelInactive(context: ChannelHandlerContext) { connection.sink.finish() }
    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}

private final class CallHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart
    private let status: HTTPResponseStatus
    private var uri: String = ""
    private let body: (String) -> EventLoopFuture<String>
    private let calls: AsyncStream<String>.Continuation

    init(
        status: HTTPResponseStatus, calls: AsyncStream<String>.Continuation,
        body: @escaping (String) -> EventLoopFuture<String>
    ) {
        (self.status, self.body, self.calls) = (status, body, calls)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .head(let head) = unwrapInboundIn(data) {
            uri = head.uri
            calls.yield(uri)
        }
        guard case .end = unwrapInboundIn(data) else { return }
        body(uri).assumeIsolated().whenSuccess { self.answer(ByteBuffer(string: $0), context) }
    }

    private func answer(_ body: ByteBuffer, _ context: ChannelHandlerContext) {
        let head = HTTPResponseHead(
            version: .http1_1, status: status, headers: ["content-length": "\(body.readableBytes)"])
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        context.write(wrapOutboundOut(.body(.byteBuffer(body))), promise: nil)
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }
}
