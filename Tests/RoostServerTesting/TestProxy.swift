import Foundation
import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import RoostTLS

@testable import RoostCertificates

/// A proxy that also plays every server behind it, so that no call leaves loopback. It takes requests without a body.
final class TestProxy: Sendable {
    private let channel: any Channel
    private let seen = NIOLockedValueBox<[[String]]>([])

    /// - Parameters:
    ///   - own: the certificate of its own port.
    ///   - behind: the certificate that is shown in a tunnel.
    ///   - answer: to the first request of a connection.
    init(
        own: CertificateFiles? = nil, behind: CertificateFiles? = nil,
        answer: String = "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n"
    ) async throws {
        let (outer, inner) = try (own.map(Self.context), behind.map(Self.context))
        channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { [seen] channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let outer { try pipeline.addHandler(outer.accepting()) }
                    try pipeline.addHandler(Answerer(first: answer, tls: inner, seen: seen))
                }
            }.bind(host: "127.0.0.1", port: 0).get()
    }

    deinit { channel.close(promise: nil) }

    var address: String { "127.0.0.1:\(channel.localAddress?.port ?? 0)" }
    /// The lines of each request.
    var heads: [[String]] { seen.withLockedValue { $0 } }
    /// Method and target of each request.
    var requests: [String] { heads.map { $0[0].replacingOccurrences(of: " HTTP/1.1", with: "") } }

    func values(of name: String) -> [String?] {
        heads.map { $0.first { $0.lowercased().hasPrefix(name + ": ") }.map { String($0.dropFirst(name.count + 2)) } }
    }

    private static func context(_ files: CertificateFiles) throws -> TLSContext {
        try TLSContext(identity: TestAuthority.identity(files), trust: .nobody)
    }

    /// Closes a connection that has served a call when it is asked for `/stale`.
    private final class Answerer: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private var first: String?
        private let tls: TLSContext?
        private let seen: NIOLockedValueBox<[[String]]>
        private var text = ""
        private var hasServed = false

        init(first: String, tls: TLSContext?, seen: NIOLockedValueBox<[[String]]>) {
            self.first = first
            self.tls = tls
            self.seen = seen
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            text += String(buffer: unwrapInboundIn(data))
            guard text.hasSuffix("\r\n\r\n") else { return }
            let head = text.components(separatedBy: "\r\n")
            text = ""
            seen.withLockedValue { $0.append(head) }
            if hasServed, head[0].contains("/stale") { return context.close(promise: nil) }
            let answer = first.take() ?? "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n"
            context.writeAndFlush(NIOAny(ByteBuffer(string: answer)), promise: nil)
            hasServed = !head[0].hasPrefix("CONNECT")
            guard !hasServed, let tls else { return }
            try? context.pipeline.syncOperations.addHandler(tls.accepting(), position: .before(self))
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
    }
}
