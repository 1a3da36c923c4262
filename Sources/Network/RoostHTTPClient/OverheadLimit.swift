package import NIOCore

/// Closes a connection that sends many bytes but little content. The HTTP parser skips empty lines, chunk extensions
/// and 1xx responses without end, and the handlers behind it never see them.
package final class OverheadLimit: ChannelInboundHandler, RemovableChannelHandler {
    package typealias InboundIn = ByteBuffer

    /// Room for a TLS handshake, a head, and one read of the socket that has not been parsed yet.
    private static let perMessage = 131_072
    private var bytesLeft = perMessage

    package init() {}

    package func beginMessage() { bytesLeft = Self.perMessage }

    /// Each byte of a body may come with one byte of framing.
    package func received(body: ByteBuffer) { bytesLeft += 2 * body.readableBytes }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        bytesLeft -= unwrapInboundIn(data).readableBytes
        if bytesLeft >= 0 { return context.fireChannelRead(data) }
        context.fireErrorCaught(HTTPClient.Failure.tooMuchOverhead)
        context.close(promise: nil)
    }
}
