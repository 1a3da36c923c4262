internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOHTTP1
internal import RoostHTTPServer
internal import RoostNode

/// Detects from the requests at the client port that a reverse proxy in front of it is misconfigured, and logs a
/// warning.
///
/// Only the last occurrence of each mistake is kept, in memory. After a restart, the next request reveals the mistake
/// again.
///
/// A node never suggests trusting an address on another machine, because anybody can send `X-Forwarded-For`. Anybody
/// can also raise the warning about dropped upgrades, so it is never an error.
package final class ProxyWatch: Sendable {
    /// What recent requests have shown.
    package struct Observations: Equatable, Sendable {
        /// The IP address of a proxy on this machine that `security.trusted_proxies` does not list.
        package var untrustedProxy: String?
        /// Whether the untrusted proxy has forwarded a request from another machine.
        package var hasRemoteClients: Bool
        /// Whether WebSocket handshakes arrive without asking for an upgrade, which means that a proxy drops those
        /// headers.
        package var dropsUpgrade: Bool
    }

    /// The way by which a request came. A local program that bypasses a local proxy has the same IP address as the
    /// proxy, but sends no `X-Forwarded-For` header.
    private struct Route: Equatable {
        var peer: ClientAddress
        var isForwarded: Bool
    }

    /// When each mistake was last seen. All times are in nanoseconds on the node's clock (`NodeService.now`).
    private struct State {
        var untrusted: (proxy: String, at: UInt64)?
        var remoteClientAt: UInt64?
        var dropped: (route: Route, at: UInt64)?
        var droppedLoggedAt: UInt64?
    }

    private static let minute: UInt64 = 60_000_000_000
    /// How long a proxy is remembered after its last request. The time is long enough to outlast a quiet weekend.
    private static let proxyMemory: UInt64 = 3 * 24 * 60 * minute
    /// How long a dropped upgrade is remembered, unless a later handshake by the same route is complete.
    private static let upgradeMemory: UInt64 = 60 * minute
    /// The least time between two log lines about dropped upgrades, which anybody can provoke.
    private static let logInterval: UInt64 = 10 * minute

    private let node: any NodeService
    private let proxies: TrustedProxies
    private let logger: Logger
    private let state = NIOLockedValueBox(State())

    init(node: any NodeService, logger: Logger) {
        self.node = node
        self.logger = logger
        proxies = TrustedProxies(node.configuration.security.trustedProxies) ?? TrustedProxies()
    }

    package var observations: Observations {
        let state = state.withLockedValue { $0 }
        let now = node.now()
        return Observations(
            untrustedProxy: Self.isRecent(state.untrusted?.at, Self.proxyMemory, now) ? state.untrusted?.proxy : nil,
            hasRemoteClients: Self.isRecent(state.remoteClientAt, Self.proxyMemory, now),
            dropsUpgrade: Self.isRecent(state.dropped?.at, Self.upgradeMemory, now))
    }

    /// Checks whether a request came through a proxy on this machine that is not trusted.
    func noteRequest(_ call: HTTPCall) {
        guard let client = proxies.client(ofUntrustedLocal: call.peer, call.head.headers) else { return }
        let now = node.now()
        let isNew = state.withLockedValue { state in
            let isNew = !Self.isRecent(state.untrusted?.at, Self.proxyMemory, now)
            state.untrusted = (call.peer.text, now)
            if !client.isLoopback { state.remoteClientAt = now }
            return isNew
        }
        guard isNew, !node.configuration.silencedWarnings.contains(.untrustedProxy) else { return }
        logger.warning(
            """
            a proxy at \(call.peer.text) forwards requests, but is not in security.trusted_proxies: add it, so that \
            audit lines and the counts of wrong passwords have the clients' addresses
            """)
    }

    /// Checks whether a request to the WebSocket's path has lost its upgrade. A proxy forwards `Sec-WebSocket-Key` like
    /// any other header, but forwards the upgrade only if it is configured to.
    func noteHandshake(_ call: HTTPCall) {
        guard call.head.headers.contains(name: "sec-websocket-key") else { return }
        let route = Route(peer: call.peer, isForwarded: call.head.headers.contains(name: "x-forwarded-for"))
        guard call.head.version != .http1_1 || !WebSocketHandshake.asksForUpgrade(call.head) else {
            return state.withLockedValue { if $0.dropped?.route == route { $0.dropped = nil } }
        }
        let now = node.now()
        let isDue = state.withLockedValue { state in
            state.dropped = (route, now)
            guard !Self.isRecent(state.droppedLoggedAt, Self.logInterval, now) else { return false }
            state.droppedLoggedAt = now
            return true
        }
        guard isDue, !node.configuration.silencedWarnings.contains(.droppedUpgrade) else { return }
        logger.warning(
            """
            a WebSocket handshake from \(call.peer.text) has lost its upgrade, so that client cannot connect: make the \
            proxy use HTTP/1.1, and pass on the headers Upgrade and Connection
            """)
    }

    private static func isRecent(_ time: UInt64?, _ period: UInt64, _ now: UInt64) -> Bool {
        time.map { now < $0 + period } ?? false
    }
}
