internal import Logging
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix

/// Listens on one address and passes requests to a service.
package final class HTTPListener: Sendable {
    private let channel: any Channel
    private let gate: ConnectionGate

    /// The port really listened on, for those who asked for port 0.
    package var port: Int { channel.localAddress?.port ?? 0 }
    package var openConnections: Int { gate.open }

    private init(channel: any Channel, gate: ConnectionGate) {
        self.channel = channel
        self.gate = gate
    }

    /// - Throws: what binding throws, such as `IOError` with `EADDRINUSE`.
    package static func start(
        group: any EventLoopGroup, host: String, port: Int, limits: HTTPLimits, connections: ConnectionLimits,
        proxies: TrustedProxies = TrustedProxies(), origins: CrossOrigin? = nil, tls: ListenerTLS? = nil,
        service: any HTTPService
    ) async throws -> HTTPListener {
        let gate = ConnectionGate(limits: connections, proxies: proxies)
        let bootstrap = ServerBootstrap(group: group)
            .serverChannelOption(.backlog, value: 1024)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelOption(
                .writeBufferWaterMark, value: ChannelOptions.Types.WriteBufferWaterMark(low: 32_768, high: 65_536)
            )
            // One small read at a time, so that a busy connection cannot starve the others.
            .childChannelOption(.maxMessagesPerRead, value: 1)
            .childChannelOption(
                .recvAllocator, value: AdaptiveRecvByteBufferAllocator(minimum: 64, initial: 1_024, maximum: 16_384)
            )
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let address = ClientAddress(channel.remoteAddress)
                    let now = NIODeadline.now().uptimeNanoseconds
                    var service = service
                    var place: ConnectionGate?
                    switch gate.enter(address, now: now) {
                    case .entered:
                        place = gate
                        channel.closeFuture.whenComplete { _ in gate.leave(address) }
                    case .refused(let retryAfter) where tls == nil:
                        return try channel.pipeline.syncOperations.addHandler(
                            OverloadedHandler(retryAfter: retryAfter, origins: origins))
                    case .refused(let retryAfter):
                        guard gate.beginRefusal(now: now) else { throw ChannelError.operationUnsupported }
                        channel.closeFuture.whenComplete { _ in gate.endRefusal() }
                        service = OverloadedService(retryAfter: retryAfter)
                    }
                    var decoding = NIOHTTPDecoderLimitConfiguration()
                    decoding.maxHeaderFieldSize = 16_384
                    decoding.maxHeaderListSize = 32_768
                    decoding.maxHeaderFieldCount = 100
                    let decoder = HTTPRequestDecoder(
                        leftOverBytesStrategy: .forwardBytes, limitConfiguration: decoding)
                    let pipeline = channel.pipeline.syncOperations
                    if let tls { try pipeline.addHandler(tls.handler()) }
                    try pipeline.addHandler(HTTPResponseEncoder())
                    // It only buffers data sent after a WebSocket handshake that is pending or refused.
                    try pipeline.addHandler(ByteToMessageHandler(decoder, maximumBufferSize: 65_536))
                    try pipeline.addHandler(
                        HTTPExchangeHandler(service: service, limits: limits, gate: place, origins: origins) {
                            headers in
                            proxies.caller(by: address, headers)
                        })
                }
            }
        let channel = try await bootstrap.bind(host: host, port: port).get()
        return HTTPListener(channel: channel, gate: gate)
    }

    /// Stops accepting. Open connections stay.
    package func stop() async {
        try? await channel.close().get()
    }
}
