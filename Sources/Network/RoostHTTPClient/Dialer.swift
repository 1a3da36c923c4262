internal import Foundation
internal import NIOCore
internal import NIOPosix

#if os(Linux)
internal import RoostTLS
#endif

/// Opens connections, directly or through a proxy, up to the point where HTTP begins. A dialer must be used only on its
/// event loop.
final class Dialer {
    private typealias Check = @Sendable (SocketAddress) throws -> Void

    private let eventLoop: any EventLoop
    private let options: HTTPClient.Options
    /// The TLS context. Unless the options provide one, it is made when it is first needed, because that reads the
    /// system's CA certificates.
    private var tls: TLSContext?

    init(on eventLoop: any EventLoop, options: HTTPClient.Options) {
        self.eventLoop = eventLoop
        self.options = options
        tls = options.tls
    }

    func connect(for call: Call) -> EventLoopFuture<any Channel> {
        let origin = call.origin
        do {
            try origin.address.map(options.checkAddress)
        } catch {
            return eventLoop.makeFailedFuture(error)
        }
        switch call.route {
        case .direct: return open(origin, for: call, check: options.checkAddress)
        case .forwarded(let proxy): return open(proxy, for: call)
        case .tunnel(let proxy): return tunnel(to: [origin], at: proxy, for: call)
        case .pinned(let proxy):
            return checkedAddresses(for: call).assumeIsolated().flatMap {
                self.tunnel(to: $0, at: proxy, for: call)
            }.nonisolated()
        }
    }

    private func open(_ origin: HTTPURL.Origin, for call: Call, check: @escaping Check) -> EventLoopFuture<any Channel>
    {
        let tls: TLSContext?
        do { tls = origin.isSecure ? try context() : nil } catch {
            return eventLoop.makeFailedFuture(error)
        }
        var bootstrap = ClientBootstrap(group: eventLoop).connectTimeout(options.connectTimeout)
            .channelOption(.maxMessagesPerRead, value: 1)
        bootstrap = bootstrap.channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let pipeline = channel.pipeline.syncOperations
                try pipeline.addHandler(OverheadLimit())
                if let tls { try pipeline.addHandler(tls.dialling(host: origin.host)) }
            }
        }
        if let local = options.localAddress { bootstrap = bootstrap.bind(to: local) }
        if let address = origin.address { return bootstrap.connect(to: address) }
        return bootstrap.resolver(lookUp(origin, for: call, check: check)).connect(host: origin.host, port: origin.port)
            .flatMapErrorThrowing { throw ($0 as? NIOConnectionError)?.dnsAError ?? $0 }
    }

    private func lookUp(_ origin: HTTPURL.Origin, for call: Call, check: @escaping Check) -> NameLookup {
        let lookup = NameLookup(of: origin.host, on: eventLoop) {
            let addresses = try NameLookup.resolve(origin.host, port: origin.port)
            try addresses.forEach(check)
            return addresses
        }
        call.response.futureResult.whenFailure { _ in lookup.cancelQueries() }
        return lookup
    }

    private func context() throws -> TLSContext {
        let context = try tls ?? options.authorities.makeContext()
        tls = context
        return context
    }

    // MARK: Through a proxy

    /// Connects to a proxy. The operator chose the proxy, so its IP address is not passed to `options.checkAddress`.
    private func open(_ proxy: Proxy, for call: Call) -> EventLoopFuture<any Channel> {
        open(proxy.origin, for: call) { _ in }.flatMapErrorThrowing { throw Self.failure($0, of: proxy) }
    }

    /// Resolves the request's host, and returns its IP addresses if `options.checkAddress` allows them. IPv4 addresses
    /// come first, because more proxies support them.
    private func checkedAddresses(for call: Call) -> EventLoopFuture<[HTTPURL.Origin]> {
        let origin = call.origin
        let lookup = lookUp(origin, for: call, check: options.checkAddress)
        let ipv4 = lookup.initiateAQuery(host: origin.host, port: origin.port)
        return ipv4.and(lookup.initiateAAAAQuery(host: origin.host, port: origin.port)).map { ipv4, ipv6 in
            (ipv4 + ipv6).compactMap(\.ipAddress).map {
                HTTPURL.Origin(host: $0, port: origin.port, isSecure: origin.isSecure)
            }
        }.flatMapErrorThrowing { error in
            guard case HTTPClient.Failure.unknownHost = error else { throw error }
            throw HTTPClient.Failure.proxyNeedsName("this machine can't resolve \(origin.host) to check its address")
        }
    }

    /// Opens a tunnel through the proxy to the first of the targets. If the proxy can't reach a target, the next one is
    /// tried.
    private func tunnel(to targets: [HTTPURL.Origin], at proxy: Proxy, for call: Call) -> EventLoopFuture<any Channel> {
        guard let target = targets.first, !call.hasEnded else {
            return eventLoop.makeFailedFuture(HTTPClient.Failure.unknownHost(call.origin.host))
        }
        return open(proxy, for: call).assumeIsolated().flatMap { channel -> EventLoopFuture<any Channel> in
            call.response.futureResult.whenFailure { _ in channel.close(promise: nil) }
            let opened = Tunnel.open(to: target.authority, at: proxy, on: channel).assumeIsolated()
            return opened.flatMapThrowing { () -> any Channel in
                try self.secure(channel, for: call.origin)
                return channel
            }.flatMapError { error -> EventLoopFuture<any Channel> in
                channel.close(promise: nil)
                guard let status = (error as? Tunnel.Refusal)?.status else {
                    return self.eventLoop.makeFailedFuture(Self.failure(error, of: proxy))
                }
                if status >= 500, targets.count > 1 {
                    return self.tunnel(to: Array(targets.dropFirst()), at: proxy, for: call)
                }
                let text = proxy.refusal(of: "CONNECT \(target.authority)", status: status)
                let failure: HTTPClient.Failure =
                    status == 403 && target != call.origin ? .proxyNeedsName(text) : .proxy(text)
                return self.eventLoop.makeFailedFuture(failure)
            }.nonisolated()
        }.nonisolated()
    }

    /// Begins TLS inside a tunnel, if the URL asks for it.
    private func secure(_ channel: any Channel, for origin: HTTPURL.Origin) throws {
        guard origin.isSecure else { return }
        try channel.pipeline.syncOperations.addHandler(context().dialling(host: origin.host))
    }

    private static func failure(_ error: any Error, of proxy: Proxy) -> HTTPClient.Failure {
        .proxy("\(proxy): \(HTTPClient.describe(error))")
    }
}

extension HTTPClient {
    /// Describes the common errors of sockets and TLS in words that an operator understands.
    package static func describe(_ error: any Error) -> String {
        let cause = (error as? NIOConnectionError)?.connectionErrors.first?.error ?? error
        if let cause = cause as? IOError { return String(cString: strerror(cause.errnoCode)).lowercased() }
        #if os(Linux)
        if cause as? TLSError == .refused(.unknownAuthority) { return "\(cause): name the CA's file in SSL_CERT_FILE" }
        #endif
        return "\(cause)"
    }
}
