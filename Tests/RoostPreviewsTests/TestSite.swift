import NIOConcurrencyHelpers
import NIOCore
import NIOPosix

/// A web site on loopback. It writes the same bytes for each request of a path, and never closes a connection.
final class TestSite: Sendable {
    /// A path without an answer gets none.
    let answers: NIOLockedValueBox<[String: [UInt8]]> = NIOLockedValueBox([:])
    private let seen: NIOLockedValueBox<[String]> = NIOLockedValueBox([])
    private let channel: any Channel

    init() async throws {
        channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { [answers, seen] in $0.pipeline.addHandler(Handler(answers, seen)) }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    deinit { channel.close(promise: nil) }

    var port: Int { channel.localAddress?.port ?? 0 }
    var url: String { "http://127.0.0.1:\(port)" }
    /// The head of each request.
    var requests: [String] { seen.withLockedValue { $0 } }

    /// - Parameter length: the length that the head promises, if it is not that of the body.
    func serve(
        _ path: String, status: Int = 200, headers: [String] = ["content-type: text/html"],
        _ body: some Collection<UInt8> = [], length: Int? = nil
    ) {
        let lines: [String] = ["HTTP/1.1 \(status) A", "content-length: \(length ?? body.count)"] + headers + ["", ""]
        answers.withLockedValue { $0[path] = Array(lines.joined(separator: "\r\n").utf8) + Array(body) }
    }

    func redirect(_ path: String, to location: String) {
        serve(path, status: 302, headers: ["location: \(location)", "set-cookie: a=b"])
    }

    private final class Handler: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer
        private let answers: NIOLockedValueBox<[String: [UInt8]]>
        private let seen: NIOLockedValueBox<[String]>

        init(_ answers: NIOLockedValueBox<[String: [UInt8]]>, _ seen: NIOLockedValueBox<[String]>) {
            (self.answers, self.seen) = (answers, seen)
        }

        /// The client writes the head of a request in one piece.
        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let head: String = String(buffer: unwrapInboundIn(data))
            seen.withLockedValue { $0.append(head) }
            let path: String = String(head.split(separator: " ").dropFirst().first ?? "")
            guard let answer = answers.withLockedValue({ $0[path] }) else { return }
            context.channel.writeAndFlush(ByteBuffer(bytes: answer), promise: nil)
        }
    }
}
