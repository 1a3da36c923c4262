internal import Foundation
package import Logging
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
package import RoostHTTPClient
internal import RoostHTTPServer
package import RoostSystem

/// Makes outbound calls on threads of its own.
package struct OutboundClient: OutboundHTTP {
    /// Two pools, so that a connection that was allowed into a private network is never reused by a call that is not.
    private struct Pools {
        let anywhere, publicOnly: HTTPClient

        init(_ options: HTTPClient.Options, _ features: [ServerFeature]) {
            anywhere = makeClient(options, features, allowPrivate: true)
            publicOnly = makeClient(options, features, allowPrivate: false)
        }
    }

    private static let threads = MultiThreadedEventLoopGroup(numberOfThreads: 2)
    private static let options = Result { try HTTPClient.Options(environment: ProcessInfo.processInfo.environment) }
    private static let shared = options.map { Pools($0, []) }

    /// For calls that come by the thousand, and that no message waits for.
    private static let quietLoop = {
        let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
        loop.execute { Scheduling.giveWay() }
        return loop
    }()
    package static let quietExecutor = LoopExecutor(quietLoop)

    private let own: Result<Pools, any Error>?

    /// Uses the proxies and CAs of the process's environment. All such instances share their connections.
    package init() { own = nil }

    /// Creates a node's client, whose proxy may also resolve the host names that the features vouch for.
    package init(features: [ServerFeature]) { own = Self.options.map { Pools($0, features) } }

    init(environment: [String: String], features: [ServerFeature] = []) throws {
        own = .success(Pools(try HTTPClient.Options(environment: environment), features))
    }

    /// For an `HTTP2Client` whose server the operator has chosen.
    package static func http2Dialler() throws -> HTTPClient {
        var options = try options.get()
        options.tls = try options.authorities.makeContext(protocols: ["h2"])
        options.proxyMayResolve = { _ in true }
        return HTTPClient(on: quietLoop, options: options)
    }

    /// Reports at once what would make every call fail, and logs the proxies.
    package static func checkEnvironment(logger: Logger? = nil) throws(NodeRunError) {
        let proxies: ProxySettings
        do { proxies = try options.get().proxies } catch { throw NodeRunError(.configuration, "\(error)") }
        for proxy in proxies.all { logger?.info("calls to other servers go through \(proxy)") }
        for entry in proxies.ignored {
            logger?.warning("NO_PROXY: \"\(entry)\" is ignored: it is not a domain, an address or a network")
        }
    }

    /// Refuses what can be refused from the URL alone. Where a host name leads is checked once it is resolved.
    package static func check(_ url: String, allowPrivate: Bool) throws(OutboundError) {
        guard let host = HTTPURL(url)?.origin.host else { throw .invalidURL }
        if allowPrivate { return }
        let literal = (try? SocketAddress(ipAddress: host, port: 0)).map { ClientAddress($0) }
        if host == "localhost" || literal?.isPublic == false { throw .privateAddress(host) }
    }

    package func send(_ request: OutboundRequest) async throws(OutboundError) -> OutboundResponse {
        try Self.check(request.url, allowPrivate: request.allowPrivate)
        var headers = request.headers
        if !headers.contains(name: "user-agent") { headers.add(name: "user-agent", value: "Roost") }
        // Without this header, a server may use any compression (RFC 9110, section 12.5.3).
        if !headers.contains(name: "accept-encoding") { headers.add(name: "accept-encoding", value: "identity") }
        do {
            let pools = try (own ?? Self.shared).get()
            let response = try await (request.allowPrivate ? pools.anywhere : pools.publicOnly).send(
                request.method, request.url, headers: headers, body: request.body,
                timeout: .milliseconds(Int64(request.timeoutMilliseconds)), maxResponseBytes: request.maxResponseBytes,
                acceptsPartialBody: request.acceptsPartialBody, cutsLongBody: request.cutsLongBody)
            return OutboundResponse(status: response.status, headers: response.head.headers, body: response.body)
        } catch HTTPClient.Failure.timedOut {
            throw .timedOut
        } catch HTTPClient.Failure.responseTooLarge(let status) {
            throw .responseTooLarge(status: status)
        } catch HTTPClient.Failure.proxyNeedsName(let reason) {
            throw .failed("\(reason); set allow_private to let the proxy resolve the name")
        } catch {
            throw error as? OutboundError ?? .failed(HTTPClient.describe(error))
        }
    }

    private static func makeClient(
        _ options: HTTPClient.Options, _ features: [ServerFeature], allowPrivate: Bool
    ) -> HTTPClient {
        var options = options
        options.maxCallsPerOrigin = 256
        let files: FileBudget = .current
        options.maxIdleConnections = files.idleOutboundConnections
        options.hasFilesToSpare = { files.hasRoom }
        // The client connects to the very addresses that were checked, so DNS rebinding gains nothing.
        options.checkAddress = { remote in
            let address = ClientAddress(remote)
            guard allowPrivate || address.isPublic else { throw OutboundError.privateAddress(address.text) }
        }
        options.proxyMayResolve = { origin in
            allowPrivate || origin.port == 443 && features.contains { $0.vouchesForHost(origin.host) }
        }
        return HTTPClient(on: threads.next(), options: options)
    }
}

extension ClientAddress {
    /// Whether the address is reachable from the internet, by IANA's registries of special-purpose addresses.
    package var isPublic: Bool {
        // A NAT64 address leads to the IPv4 address in its last 32 bits.
        let target: UInt128 = Self.nat64.contains { $0.contains(bits) } ? 0xffff << 32 | bits & 0xffff_ffff : bits
        return Self.global.contains { $0.contains(target) } && !Self.special.contains { $0.contains(target) }
    }

    private static let nat64: [IPNetwork] = ["64:ff9b::/96"].compactMap(IPNetwork.init)
    private static let global: [IPNetwork] = ["0.0.0.0/0", "2000::/3"].compactMap(IPNetwork.init)
    private static let special: [IPNetwork] = [
        "0.0.0.0/8",  // this host
        "10.0.0.0/8",
        "100.64.0.0/10",  // carrier-grade NAT
        "127.0.0.0/8",
        "169.254.0.0/16",  // link-local, where clouds serve their credentials
        "172.16.0.0/12",
        "192.0.0.0/22",  // protocol assignments and documentation
        "192.168.0.0/16",
        "198.18.0.0/15",  // benchmarks
        "224.0.0.0/3",  // multicast, reserved and broadcast
        "2001::/23",  // protocol assignments, such as Teredo's tunnels, which can lead anywhere
        "2001:db8::/32",  // documentation
        "2002::/16",  // the tunnels of 6to4
    ].compactMap(IPNetwork.init)
}
