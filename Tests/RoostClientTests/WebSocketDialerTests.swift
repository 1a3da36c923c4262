import NIOCore
import NIOHTTP1
import NIOPosix
import NIOWebSocket
import RoostClient
import Testing

@Suite struct WebSocketDialerTests {
    private final class Nobody: WebSocketDelegate, Sendable {
        func webSocketReceived(_ messages: [ByteBuffer]) {}
        func webSocketClosed(code: UInt16?, reason: String) {}
        func webSocketWritabilityChanged(_ writable: Bool) {}
    }

    private static let refusal = #"{"op":"error","code":"unauthorized","detail":"it is revoked","retryable":false}"#

    private static func refuse(_ channel: any Channel) -> EventLoopFuture<Void> {
        channel.write(WebSocketFrame(fin: true, opcode: .text, data: ByteBuffer(string: refusal)), promise: nil)
        let close = WebSocketFrame(fin: true, opcode: .connectionClose, data: ByteBuffer(integer: UInt16(4401)))
        return channel.writeAndFlush(close).flatMap { channel.close(mode: .output) }
    }

    /// Both ends share a thread, so the client reads nothing before the server has ended the connection.
    @Test func aRefusalThatArrivesWithTheEndOfTheConnectionKeepsItsReason() async throws {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let server = try await ServerBootstrap(group: loop).childChannelInitializer { channel in
            let upgrader = NIOWebSocketServerUpgrader(
                shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture([:]) },
                upgradePipelineHandler: { channel, _ in Self.refuse(channel) })
            return channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.configureHTTPServerPipeline(
                    withServerUpgrade: (upgraders: [upgrader], completionHandler: { _ in }))
            }
        }
        .bind(host: "127.0.0.1", port: 0).get()
        let port = try #require(server.localAddress?.port)
        let address = try #require(ServerAddress("http://127.0.0.1:\(port)"))
        let request = DialRequest(server: address, target: "/", protocols: "roost.v1", timeout: .seconds(300))
        await #expect(throws: DialError.refused(status: 401, body: Self.refusal, retryAfterSeconds: nil)) {
            try await WebSocketDialer.dial(request, on: loop, delegate: Nobody()).get()
        }
        try await server.close()
    }
}
