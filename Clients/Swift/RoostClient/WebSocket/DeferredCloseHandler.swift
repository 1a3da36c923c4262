internal import NIOCore

/// Delays reporting the end of a connection until the tasks that its last bytes have scheduled have run.
///
/// NIO completes a WebSocket upgrade in such a task, and drops the bytes behind the HTTP response if the connection
/// ends first. A node that refuses a session sends the response and a frame with its reason, and closes the connection,
/// all at once.
final class DeferredCloseHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.eventLoop.assumeIsolated().execute { context.fireErrorCaught(error) }
    }

    func channelInactive(context: ChannelHandlerContext) {
        context.eventLoop.assumeIsolated().execute { context.fireChannelInactive() }
    }
}
