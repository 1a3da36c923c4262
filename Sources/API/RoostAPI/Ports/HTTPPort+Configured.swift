package import Logging
internal import RoostConfig
package import RoostHTTPServer
package import RoostNode
internal import RoostSystem

/// Creates a node's admin port and client port from the settings in `cluster.json`.
extension HTTPPort {
    package static func admin(_ own: ClusterConfig.Node, _ config: ClusterConfig, _ tls: NodeCertificates)
        -> HTTPPort
    {
        var port = HTTPPort(
            host: config.security.adminHost, number: own.adminPort, limits: HTTPLimits(config),
            connections: ConnectionLimits(admin: config.limits), tls: tls.admin)
        // A request to drain the node (hand its work to other nodes) gets its response only when the drain is over, so
        // the admin port's timeout is that much longer.
        port.limits.answerMilliseconds += config.timing.drainMilliseconds
        return port
    }

    package static func client(
        _ own: ClusterConfig.Node, _ config: ClusterConfig, _ tls: NodeCertificates, _ logger: Logger
    ) -> HTTPPort {
        var connections = ConnectionLimits(config.limits)
        if connections.total > connections.files.clientConnections {
            connections.total = connections.files.clientConnections
            logger.info(
                """
                at most \(connections.total) client connections: more than that, up to limits.max_connections = \
                \(config.limits.maxConnections), needs a higher limit of open files (ulimit -Hn)
                """)
        }
        return HTTPPort(
            host: own.boundHost, number: own.clientPort, limits: HTTPLimits(config), connections: connections,
            proxies: TrustedProxies(config.security.trustedProxies) ?? TrustedProxies(),
            origins: CrossOrigin(config.security.allowedOrigins), tls: tls.client, priority: .background)
    }
}

extension HTTPLimits {
    fileprivate init(_ config: ClusterConfig) {
        self.init(headMilliseconds: config.limits.handshakeMilliseconds)
        idleMilliseconds = config.timing.httpIdleSeconds * 1_000
        answerMilliseconds = config.timing.httpTimeoutMilliseconds
    }
}

extension ConnectionLimits {
    /// Those of the admin port.
    init(admin limits: ClusterConfig.Limits) {
        self.init(total: FileBudget.current.adminConnections)
        anonymousPerSecond = limits.anonymousRequestsPerSecond
        includesLoopback = limits.limitLoopback != 0
    }

    /// Those of the client port.
    init(_ limits: ClusterConfig.Limits) {
        self.init(admin: limits)
        total = limits.maxConnections
        perAddress = limits.maxConnectionsPerAddress
        newPerSecond = limits.handshakesPerSecondAddress
        limitsLocalProxyClients = !includesLoopback
    }
}
