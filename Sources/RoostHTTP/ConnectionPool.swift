internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import NIOSSL

/// Gives each call a connection. Confined to its event loop.
final class ConnectionPool {
    private static let idleTimeout = TimeAmount.seconds(60)

    private let eventLoop: any EventLoop
    private var options: HTTPClient.Options
    /// In order of arrival: the first `maxCallsPerOrigin` have begun, and the others wait. An origin without calls has
    /// no entry, because users choose some origins.
    private var calls: [HTTPURL.Origin: [Call]] = [:]
    /// Oldest first.
    private var idle: [Connection] = []
    private var isShutDown = false

    init(on eventLoop: any EventLoop, options: HTTPClient.Options) {
        self.eventLoop = eventLoop
        self.options = options
    }

    func add(_ call: Call, timeout: TimeAmount) {
        if isShutDown { return call.response.fail(CancellationError()) }
        let loop = eventLoop.assumeIsolated()
        let timer = loop.scheduleTask(in: timeout) { call.response.fail(HTTPClient.Failure.timedOut) }
        call.response.futureResult.assumeIsolated().whenComplete { _ in
            call.hasEnded = true
            timer.cancel()
            // Later, so that the rest of what was just read cannot pass for the answer to the next call.
            loop.execute { self.remove(call) }
        }
        calls[call.origin, default: []].append(call)
        if calls[call.origin, default: []].count <= options.maxCallsPerOrigin { begin(call) }
    }

    func shutdown() {
        isShutDown = true
        for call in calls.values.joined() { call.response.fail(CancellationError()) }
        while let connection = idle.popLast() { connection.close() }
    }

    private func remove(_ call: Call) {
        if let connection = call.connection { release(connection) }
        guard let index = calls[call.origin]?.firstIndex(where: { $0 === call }) else { return }
        calls[call.origin]?.remove(at: index)
        let others = calls[call.origin, default: []]
        if others.isEmpty { calls[call.origin] = nil }
        let limit = options.maxCallsPerOrigin
        if index < limit, others.count >= limit { begin(others[limit - 1]) }
    }

    private func release(_ connection: Connection) {
        guard connection.isReusable, !isShutDown else { return connection.close() }
        connection.idleTimer = eventLoop.assumeIsolated().scheduleTask(in: Self.idleTimeout) { connection.close() }
        idle.removeAll { !$0.isReusable }
        idle.append(connection)
        if idle.count > options.maxIdleConnections { idle.removeFirst().close() }
    }

    private func begin(_ call: Call) {
        if call.hasEnded { return }
        if let index = idle.lastIndex(where: { $0.isReusable && $0.origin == call.origin }) {
            return idle.remove(at: index).send(call)
        }
        do {
            try connect(for: call).assumeIsolated().whenComplete { result in
                switch result {
                case .success(let channel): self.send(call, onNew: channel)
                case .failure(let error): call.response.fail((error as? NIOConnectionError)?.dnsAError ?? error)
                }
            }
        } catch {
            call.response.fail(error)
        }
    }

    private func send(_ call: Call, onNew channel: any Channel) {
        do {
            guard !call.hasEnded, channel.isActive else { throw HTTPClient.Failure.closed }
            let connection = try Connection(channel, to: call.origin)
            try channel.pipeline.syncOperations.addHandler(connection)
            connection.send(call)
        } catch {
            call.response.fail(error)
            channel.close(promise: nil)
        }
    }

    private func connect(for call: Call) throws -> EventLoopFuture<any Channel> {
        let origin = call.origin
        let tls = origin.isSecure ? try tlsContext() : nil
        var bootstrap = ClientBootstrap(group: eventLoop).connectTimeout(options.connectTimeout)
            .channelOption(.maxMessagesPerRead, value: 1)
        bootstrap = bootstrap.channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let pipeline = channel.pipeline.syncOperations
                try pipeline.addHandler(OverheadLimit())
                if let tls { try pipeline.addHandler(tls.clientHandler(for: origin.host)) }
                try pipeline.addHTTPClientHandlers()
            }
        }
        if let local = options.localAddress { bootstrap = bootstrap.bind(to: local) }
        if let address = try? SocketAddress(ipAddress: origin.host, port: origin.port) {
            try options.checkAddress(address)
            return bootstrap.connect(to: address)
        }
        let lookup = NameLookup(of: origin.host, on: eventLoop) { [check = options.checkAddress] in
            let addresses = try NameLookup.resolve(origin.host, port: origin.port)
            try addresses.forEach(check)
            return addresses
        }
        call.response.futureResult.whenFailure { _ in lookup.cancelQueries() }
        return bootstrap.resolver(lookup).connect(host: origin.host, port: origin.port)
    }

    /// Reads the system's CAs only when they are first needed.
    private func tlsContext() throws -> NIOSSLContext {
        if let context = options.tls { return context }
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        let context = try NIOSSLContext(configuration: configuration)
        options.tls = context
        return context
    }
}
