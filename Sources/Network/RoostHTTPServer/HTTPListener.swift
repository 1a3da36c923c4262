internal import NIOConcurrencyHelpers
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import RoostCore

/// An address to listen on, and the rules for its connections.
package struct HTTPPort: Sendable {
    package var host: String
    package var number: Int
    package var limits: HTTPLimits
    var connections: ConnectionLimits
    var proxies: TrustedProxies
    /// Allowed by CORS; nil allows only the same origin.
    var origins: CrossOrigin?
    var tls: ListenerTLS?
    /// Of the tasks that answer calls. Dispatch runs `.background` on threads that give way, as in `Scheduling`.
    var priority: TaskPriority?

    package init(
        host: String, number: Int, limits: HTTPLimits, connections: ConnectionLimits,
        proxies: TrustedProxies = TrustedProxies(), origins: CrossOrigin? = nil, tls: ListenerTLS? = nil,
        priority: TaskPriority? = nil
    ) {
        self.host = host
        self.number = number
        self.limits = limits
        self.connections = connections
        self.proxies = proxies
        self.origins = origins
        self.tls = tls
        self.priority = priority
    }

    /// Who has made a request that arrives from `peer`.
    func caller(by peer: ClientAddress, _ headers: HTTPHeaders) -> ClientAddress {
        var caller = proxies.caller(by: peer, headers)
        if connections.limitsLocalProxyClients, let client = proxies.client(ofUntrustedLocal: peer, headers) {
            caller.limited = client
        }
        return caller
    }
}

/// Listens on one address and passes requests to a service.
package final class HTTPListener: Sendable {
    private let channel: any Channel
    private let setup: ConnectionSetup

    /// The port really listened on, for those who asked for port 0.
    var port: Int { channel.localAddress?.port ?? 0 }
    package var isOnLoopback: Bool { ClientAddress(channel.localAddress).isLoopback }
    var openConnections: Int { setup.gate.open }

    /// - Throws: what binding throws, such as `IOError` with `EADDRINUSE`.
    package init(_ port: HTTPPort, on group: any EventLoopGroup, service: any HTTPService) async throws {
        let (limits, proxies) = (port.connections, port.proxies)
        let pace = AnonymousPace(limits: limits, proxies: proxies, usesTLS: port.tls != nil, loop: group.any())
        setup = ConnectionSetup(
            gate: ConnectionGate(limits: limits, proxies: proxies), pace: pace, port: port, service: service)
        let sizes = AdaptiveRecvByteBufferAllocator(minimum: 64, initial: 1_024, maximum: 16_384)
        let bootstrap = ServerBootstrap(group: group)
            // A client that finds it full tries again only after seconds. Linux cuts it to `net.core.somaxconn`.
            .serverChannelOption(.backlog, value: 16_384)
            .serverChannelOption(.maxMessagesPerRead, value: AcceptPace.connectionsARead)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(AcceptPace()) }
            }
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelOption(
                .writeBufferWaterMark, value: ChannelOptions.Types.WriteBufferWaterMark(low: 32_768, high: 65_536)
            )
            // One small read at a time, so that a busy connection cannot starve the others.
            .childChannelOption(.maxMessagesPerRead, value: 1)
            .childChannelOption(.recvAllocator, value: port.tls == nil ? sizes : PassingReadBuffers(sizes: sizes))
            .childChannelInitializer { [setup] in setup.admit($0) }
        channel = try await bootstrap.bind(host: port.host, port: port.number).get()
    }

    /// Stops accepting. Open connections stay, unless they are still waiting for their turn.
    package func stop() async {
        try? await channel.close().get()
        while let waiting = setup.unread.withLockedValue({ $0.popFirst() }) { try? await waiting.close().get() }
    }
}

/// Takes a new connection through the port's limits, and gives it its handlers.
private struct ConnectionSetup: Sendable {
    let gate: ConnectionGate
    let pace: AnonymousPace
    let port: HTTPPort
    let service: any HTTPService
    /// Connections that wait for their turn. Their event loop does not know them yet, and would never close them.
    let unread = NIOLockedValueBox(WaitingLine<any Channel>())

    /// The socket is not read until the result succeeds, and is closed if it fails.
    func admit(_ channel: any Channel) -> EventLoopFuture<Void> {
        let address = ClientAddress(channel.remoteAddress)
        let decision = gate.enter(address, now: NIODeadline.now().uptimeNanoseconds)
        if decision == .entered { channel.closeFuture.whenComplete { [gate] _ in gate.leave(address) } }
        let waits = pace.applies(to: address) && (decision == .entered || gate.lendPlace(to: channel))
        let turn = waits ? turn(of: channel, from: address) : channel.eventLoop.makeSucceededVoidFuture()
        return turn.flatMapThrowing {
            switch decision {
            case .entered: try addHandlers(to: channel, from: address, service, gate)
            case .refused(let retryAfter) where port.tls == nil:
                try channel.pipeline.syncOperations.addHandler(
                    OverloadedHandler(retryAfter: retryAfter, origins: port.origins))
            case .refused(let retryAfter):
                guard gate.beginRefusal(now: NIODeadline.now().uptimeNanoseconds) else {
                    throw ChannelError.operationUnsupported
                }
                channel.closeFuture.whenComplete { _ in gate.endRefusal() }
                try addHandlers(to: channel, from: address, OverloadedService(retryAfter: retryAfter), nil)
            }
        }
    }

    /// A connection that waits counts as idle, so it makes room when the port is full.
    private func turn(of channel: any Channel, from address: ClientAddress) -> EventLoopFuture<Void> {
        let place = gate.wait(channel)
        let entry = unread.withLockedValue { $0.append(channel) }
        let deadline = channel.eventLoop.scheduleTask(in: .milliseconds(Int64(port.limits.headMilliseconds))) {
            channel.close(promise: nil)
        }
        return pace.turn(of: channel, from: address).always { _ in
            deadline.cancel()
            gate.resume(place)
            unread.withLockedValue { $0.remove(entry) }
        }
    }

    private func addHandlers(
        to channel: any Channel, from address: ClientAddress, _ service: any HTTPService, _ gate: ConnectionGate?
    ) throws {
        // A request whose head exceeds these limits gets 400, or its connection is closed.
        var decoding = NIOHTTPDecoderLimitConfiguration()
        decoding.maxHeaderFieldSize = 32_768
        decoding.maxHeaderListSize = 32_768
        decoding.maxHeaderFieldCount = 100
        let decoder = HTTPRequestDecoder(leftOverBytesStrategy: .forwardBytes, limitConfiguration: decoding)
        let pipeline = channel.pipeline.syncOperations
        if let tls = port.tls { try pipeline.addHandler(tls.handler()) }
        let exchange = HTTPExchangeHandler(service: service, port: port, gate: gate, pace: pace, peer: address)
        try pipeline.addHandlers(exchange.overhead, HTTPResponseEncoder())
        // It only buffers data sent after a WebSocket handshake that is pending or refused.
        try pipeline.addHandler(ByteToMessageHandler(decoder, maximumBufferSize: 65_536))
        try pipeline.addHandler(exchange)
    }
}
