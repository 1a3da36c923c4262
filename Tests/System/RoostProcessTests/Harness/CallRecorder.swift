import NIOCore
import NIOPosix
import Synchronization

/// A proxy on loopback that passes connections on to a node, and notes the address of each `GET`.
final class CallRecorder: Sendable {
    fileprivate final class Calls: Sendable {
        let targets: Mutex<Set<String>> = Mutex([])
    }

    private let calls: Calls
    private let channel: any Channel

    var url: String { "http://127.0.0.1:\(channel.localAddress?.port ?? 0)" }

    init(port: Int) async throws {
        let calls: Calls = Calls()
        self.calls = calls
        channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { client in
                ClientBootstrap(group: client.eventLoop).connect(host: "127.0.0.1", port: port).flatMapThrowing {
                    try $0.pipeline.syncOperations.addHandler(Relay(to: client, calls: nil))
                    try client.pipeline.syncOperations.addHandler(Relay(to: $0, calls: calls))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    /// The addresses since the last time. A call that was repeated counts once.
    func take() -> Set<String> { calls.targets.withLock { exchange(&$0, with: []) } }

    func close() async { try? await channel.close() }
}

private final class Relay: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    private let other: any Channel
    private let calls: CallRecorder.Calls?

    init(to other: any Channel, calls: CallRecorder.Calls?) { (self.other, self.calls) = (other, calls) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes: ByteBuffer = unwrapInboundIn(data)
        // A client writes the head of a request in one piece.
        let words: [Substring] = String(buffer: bytes).split(separator: " ", maxSplits: 2)
        if words.count == 3, words[0] == "GET" { calls?.targets.withLock { _ = $0.insert(String(words[1])) } }
        other.writeAndFlush(bytes, promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) { other.close(promise: nil) }
    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
