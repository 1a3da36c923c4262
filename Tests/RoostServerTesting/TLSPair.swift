import NIOCore
import NIOEmbedded
import NIOTLS

@testable import RoostTLS

/// A client and a server whose bytes the test carries from one to the other.
struct TLSPair {
    /// Stands behind TLS, and notes what it is told.
    final class End: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        enum Event: Equatable {
            case secured(String?)
            case failed(TLSError?)
            case inputClosed, closed
        }

        let channel = EmbeddedChannel()
        var events: [Event] = []
        var received = ByteBuffer()

        init(_ tls: TLSHandler) throws {
            try channel.pipeline.syncOperations.addHandlers(tls, self)
            try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
        }

        func send(_ text: String) { channel.writeAndFlush(ByteBuffer(string: text), promise: nil) }
        func receive(_ bytes: ByteBuffer) { channel.pipeline.fireChannelRead(bytes) }

        /// All that it has written to its socket.
        func takeOutput() throws -> ByteBuffer {
            var all = ByteBuffer()
            while let part = try channel.readOutbound(as: ByteBuffer.self) { all.writeImmutableBuffer(part) }
            return all
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            received.writeImmutableBuffer(unwrapInboundIn(data))
        }

        func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
            if case .handshakeCompleted(let name)? = event as? TLSUserEvent { events.append(.secured(name)) }
            if event as? ChannelEvent == .inputClosed { events.append(.inputClosed) }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            events.append(.failed(error as? TLSError))
        }
        func channelInactive(context: ChannelHandlerContext) { events.append(.closed) }
    }

    let client: End
    let server: End

    init(client: TLSHandler, server: TLSHandler) throws { (self.server, self.client) = try (End(server), End(client)) }

    /// - Parameters:
    ///   - name: in the server's certificate.
    ///   - host: which the client asks for.
    init(
        name: String = "localhost", host: String = "localhost", offering offered: [String] = [],
        speaking spoken: [String] = [], queue: HandshakeQueue? = nil
    ) throws {
        let ca = try TestAuthority()
        defer { withExtendedLifetime(ca) {} }
        let identity = try TestAuthority.identity(ca.issue(name))
        server = try End(TLSContext(identity: identity, trust: .nobody, protocols: spoken).accepting(on: queue))
        client = try End(TLSContext(trust: ca.trust, protocols: offered).dialling(host: host))
    }

    /// Until neither has anything to say.
    func talk(inPiecesOf size: Int = .max) throws {
        func carry(from sender: End, to receiver: End) throws -> Bool {
            var bytes = try sender.takeOutput()
            guard bytes.readableBytes > 0 else { return false }
            while bytes.readableBytes > 0, let piece = bytes.readSlice(length: min(size, bytes.readableBytes)) {
                receiver.receive(piece)
            }
            return true
        }
        while try carry(from: client, to: server) || carry(from: server, to: client) {}
        for end in [client, server] { end.channel.embeddedEventLoop.run() }
    }
}
