import NIOCore
import NIOPosix
import Synchronization

/// A server on loopback that takes the pushes of a hook, and keeps them.
final class PushReceiver: Sendable {
    fileprivate final class Bodies: Sendable {
        let all: Mutex<[JSON]> = Mutex([])
    }

    private let bodies: Bodies
    private let channel: any Channel

    var url: String { "http://127.0.0.1:\(channel.localAddress?.port ?? 0)/" }

    init() async throws {
        let bodies: Bodies = Bodies()
        self.bodies = bodies
        channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { client in
                client.eventLoop.makeCompletedFuture {
                    try client.pipeline.syncOperations.addHandler(RequestReader(into: bodies))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    deinit { channel.close(promise: nil) }

    /// The `data` of each push of this type.
    func pushes(_ type: String) -> [JSON] {
        bodies.all.withLock { $0.filter { $0["type"].string == type }.map { $0["data"] } }
    }
}

private final class RequestReader: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    private let bodies: PushReceiver.Bodies
    private var request: [UInt8] = []

    init(into bodies: PushReceiver.Bodies) { self.bodies = bodies }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        request += unwrapInboundIn(data).readableBytesView
        // The request is complete once its body is valid JSON.
        guard let head = request.firstRange(of: [13, 10, 13, 10]), let body = try? JSON(request[head.upperBound...])
        else { return }
        request = []
        bodies.all.withLock { $0.append(body) }
        context.channel.writeAndFlush(ByteBuffer(string: "HTTP/1.1 204 No Content\r\n\r\n"), promise: nil)
    }
}
