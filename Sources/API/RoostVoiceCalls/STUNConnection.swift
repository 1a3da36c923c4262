internal import Foundation
internal import NIOCore
internal import NIOPosix
internal import RoostHTTPClient
internal import RoostTLS

/// Sends requests to one STUN or TURN server, over UDP, TCP or TLS.
struct STUNConnection: Sendable {
    struct NoResponse: Error, CustomStringConvertible {
        let description: String = "it does not answer"
    }

    private static let patience: TimeAmount = .seconds(3)
    private static let resendAfter: TimeAmount = .milliseconds(500)

    private let channel: any Channel
    private let isReliable: Bool

    init(to address: IceAddress) async throws {
        let loops: MultiThreadedEventLoopGroup = .singleton
        isReliable = address.usesTCP
        guard address.usesTCP else {
            channel = try await DatagramBootstrap(group: loops).channelInitializer { Self.prepare($0, tls: nil) }
                .connect(host: address.host, port: address.port).get()
            return
        }
        let environment = ProcessInfo.processInfo.environment
        let tls: TLSContext? = address.usesTLS ? try TrustedCAs(environment: environment).makeContext() : nil
        channel = try await ClientBootstrap(group: loops).connectTimeout(Self.patience)
            .channelInitializer { Self.prepare($0, tls: tls.map { ($0, address.host) }) }
            .connect(host: address.host, port: address.port).get()
    }

    private static func prepare(_ channel: any Channel, tls: (context: TLSContext, host: String)?) -> EventLoopFuture<
        Void
    > {
        channel.eventLoop.makeCompletedFuture {
            if let tls { try channel.pipeline.syncOperations.addHandler(tls.context.dialling(host: tls.host)) }
            try channel.pipeline.syncOperations.addHandler(ResponseReader())
        }
    }

    var serverAddress: String? { channel.remoteAddress?.ipAddress }

    func close() { channel.close(promise: nil) }

    func ask(_ request: STUNMessage) async throws -> STUNMessage {
        let channel = self.channel
        let loop = channel.eventLoop
        let response: EventLoopPromise<STUNMessage> = loop.makePromise()
        let deadline: Scheduled<Void> = loop.scheduleTask(in: Self.patience) { response.fail(NoResponse()) }
        defer { deadline.cancel() }
        try await loop.submit {
            try channel.pipeline.syncOperations.handler(type: ResponseReader.self).expect(request, response)
        }.get()
        let sending: RepeatedTask = loop.scheduleRepeatedTask(initialDelay: .zero, delay: Self.resendAfter) { task in
            channel.writeAndFlush(request.encoded(), promise: nil)
            if isReliable { task.cancel() }
        }
        defer { sending.cancel() }
        return try await response.futureResult.get()
    }
}

/// A channel handler that waits for the response to one request at a time, and finds it by its transaction id among
/// datagrams or in a stream.
private final class ResponseReader: ChannelInboundHandler {
    typealias InboundIn = Any

    private var input: ByteBuffer = ByteBuffer()
    private var expected: (transaction: [UInt8], response: EventLoopPromise<STUNMessage>)?

    func expect(_ request: STUNMessage, _ response: EventLoopPromise<STUNMessage>) {
        expected = (request.transaction, response)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case let datagram as AddressedEnvelope<ByteBuffer>: input = datagram.data
        case let bytes as ByteBuffer: input.writeImmutableBuffer(bytes)
        case IOData.byteBuffer(let bytes): input.writeImmutableBuffer(bytes)
        default: return
        }
        while let message = STUNMessage(from: &input) {
            if message.transaction == expected?.transaction { expected?.response.succeed(message) }
        }
        input.discardReadBytes()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { expected?.response.fail(error) }
}
