internal import NIOCore

/// Asks a proxy for a tunnel with `CONNECT` (RFC 9110, section 9.3.6), and passes all bytes on once the tunnel is open.
final class Tunnel: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    struct Refusal: Error {
        let status: Int
    }

    /// The longest response of a proxy to `CONNECT`, in bytes. A longer one makes the request fail.
    private static let maxHeadBytes = 16_384

    /// The promise that the tunnel opens. It is nil once the proxy has responded.
    private var opened: EventLoopPromise<Void>?
    private var head: [UInt8] = []

    /// - Parameter authority: the host and port to which the tunnel leads.
    static func open(to authority: String, at proxy: Proxy, on channel: any Channel) -> EventLoopFuture<Void> {
        let tunnel = Tunnel()
        guard channel.isActive, (try? channel.pipeline.syncOperations.addHandler(tunnel)) != nil else {
            return channel.eventLoop.makeFailedFuture(HTTPClient.Failure.closed)
        }
        let opened = channel.eventLoop.makePromise(of: Void.self)
        tunnel.opened = opened
        let credentials = proxy.authorization.map { "Proxy-Authorization: \($0)\r\n" } ?? ""
        let request = "CONNECT \(authority) HTTP/1.1\r\nHost: \(authority)\r\nUser-Agent: Roost\r\n\(credentials)\r\n"
        channel.writeAndFlush(ByteBuffer(string: request), promise: nil)
        return opened.futureResult
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard opened != nil else { return context.fireChannelRead(data) }
        // The client speaks first in the tunnel, so only the body of a refusal can follow the response's head, and
        // later bytes may be dropped.
        for byte in unwrapInboundIn(data).readableBytesView where byte != UInt8(ascii: "\r") {
            if byte == UInt8(ascii: "\n"), head.last == byte { return finish() }
            head.append(byte)
        }
        if head.count > Self.maxHeadBytes { opened.take()?.fail(HTTPClient.Failure.tooMuchOverhead) }
    }

    private func finish() {
        let words = String(decoding: head.prefix(16), as: UTF8.self).split(whereSeparator: \.isWhitespace)
        head = []
        guard words.count > 1, words[0].hasPrefix("HTTP/1."), let status = Int(words[1]) else {
            opened.take()?.fail(HTTPClient.Failure.proxy("its answer is not HTTP"))
            return
        }
        opened.take()?.completeWith((200..<300).contains(status) ? .success(()) : .failure(Refusal(status: status)))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        opened.take()?.fail(error)
        context.fireErrorCaught(error)
    }

    func channelInactive(context: ChannelHandlerContext) {
        opened.take()?.fail(HTTPClient.Failure.closed)
        context.fireChannelInactive()
    }
}
