internal import NIOCore

/// Reports the end of a connection after the tasks that its last bytes have scheduled.
///
/// NIO completes an upgrade in such a task, and drops the bytes behind the answer if the connection ends first. A node
/// that refuses a session sends the answer, its reason and the end together.
final class DeferredCloseHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.eventLoop.assumeIsolated().execute { context.fireErrorCaught(error) }
    }

    func channelInactive(context: ChannelHandlerContext) {
        context.eventLoop.assumeIsolated().execute { context.fireChannelInactive() }
    }
}
