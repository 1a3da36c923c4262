internal import Foundation
internal import RoostAPI
internal import RoostConfig
internal import RoostNode

extension NodeReport {
    /// How clients reach one node, judged from the node's configuration and its recent requests.
    struct Exposure: Decodable, Equatable {
        /// Whether people on other machines can reach the cluster.
        var reachable: Bool
        /// Whether there is a proxy that `security.trusted_proxies` does not list.
        var untrustedProxy: Bool
        /// The IP address of the untrusted proxy, if that proxy is on the node's machine and has forwarded a request.
        var proxyAddress: String?
        /// Whether WebSocket handshakes arrive without asking for an upgrade, which means that a proxy drops those
        /// headers.
        var droppedUpgrade: Bool
    }
}

extension NodeReport.Exposure {
    init(of node: ClusterConfig.Node?, in config: ClusterConfig, seen: ProxyWatch.Observations) {
        let security = config.security
        // Only a proxy can serve an https:// URL for a node that has no certificate.
        let needsProxy = node?.clientURL?.lowercased().hasPrefix("https:") == true && security.clientCertificate == nil
        self.init(
            reachable: config.servesOtherMachines || seen.hasRemoteClients,
            untrustedProxy: seen.untrustedProxy != nil || needsProxy && security.trustedProxies.isEmpty,
            proxyAddress: seen.untrustedProxy, droppedUpgrade: seen.dropsUpgrade)
    }
}

extension ClusterConfig {
    /// Whether `cluster.json` alone shows that the cluster has clients on other machines.
    var servesOtherMachines: Bool {
        let hosts = nodes.map(\.boundHost) + nodes.compactMap { $0.clientURL.flatMap { URL(string: $0)?.host } }
        return !hosts.allSatisfy(ConfigFile.isLoopback) || !security.trustedProxies.isEmpty
    }
}
