internal import Foundation
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostSystem

/// Reads and checks the array `nodes` of `cluster.json`.
enum NodeKeys {
    static func read(_ value: ConfigValue) throws(ConfigError) -> [ClusterConfig.Node] {
        let values = try value.array()
        guard (1...Ring.maxMembers).contains(values.count) else {
            throw value.failure("must be 1 to \(Ring.maxMembers) nodes")
        }
        var nodes: [ClusterConfig.Node] = []
        for value in values {
            let section = try value.section()
            let node = try node(section)
            try section.finish()
            try checkDistinct(node, from: nodes, section)
            nodes.append(node)
        }
        return nodes
    }

    /// Returns warnings about hosts that work on a single machine or behind a port forwarder, but are a mistake
    /// anywhere else.
    static func warnings(about nodes: [ClusterConfig.Node]) -> [String] {
        nodes.enumerated().compactMap { index, node -> String? in
            if nodes.count > 1, ClusterConfig.Node.isWildcard(node.host) {
                return
                    "nodes[\(index)].host: no other machine can reach \(node.host): put it into listen_host, and the "
                    + "machine's name or address into host"
            }
            guard node.listenHost == "0.0.0.0", node.host.contains(":") else { return nil }
            return "nodes[\(index)].listen_host: 0.0.0.0 takes only IPv4, and host is an IPv6 address: write \"::\""
        }
    }

    private static func node(_ section: ConfigSection) throws(ConfigError) -> ClusterConfig.Node {
        func port(_ key: String) throws(ConfigError) -> Int { try section.require(key).integer(in: 1...65_535) }
        let id = try section.require("id").name()
        let host = try section.require("host").host()
        let client = try port("client_port")
        let peer = try port("peer_port")
        let admin = try port("admin_port")
        let data = try section.require("data_dir")
        var node = ClusterConfig.Node(
            id: NodeID(id), host: host, clientPort: client, peerPort: peer, adminPort: admin,
            dataDirectory: try data.absolutePath())
        // Only a new path is checked for likely mistakes. An existing directory may be in use, so it is accepted
        // whatever its name.
        if !FileManager.default.fileExists(atPath: node.dataDirectory) {
            let written = try data.string()
            do { try LocalPath.check(written, for: "is") } catch { throw data.failure(error.message) }
        }
        node.listenHost = try section.take("listen_host")?.host()
        if let url = section.take("client_url") {
            node.clientURL = ClusterConfig.Node.clientURL(from: try url.string())
            guard node.clientURL != nil else { throw url.failure(ClusterConfig.Node.clientURLRule) }
        }
        node.zone = try section.take("zone")?.string(ConfigFile.zoneRule, ConfigFile.isZone) ?? ""
        return node
    }

    /// Checks that the node's id is unique in the cluster, and that its ports and its data directory are unique on its
    /// host.
    private static func checkDistinct(
        _ node: ClusterConfig.Node, from others: [ClusterConfig.Node], _ section: ConfigSection
    ) throws(ConfigError) {
        var taken: [Int: String] = [:]
        for (index, other) in others.enumerated() {
            guard other.id != node.id else { throw section.failure("id", "\"\(node.id)\" is also nodes[\(index)].id") }
            guard sameHost(other.host, node.host) else { continue }
            taken[other.clientPort] = "nodes[\(index)].client_port"
            taken[other.peerPort] = "nodes[\(index)].peer_port"
            taken[other.adminPort] = "nodes[\(index)].admin_port"
            guard other.dataDirectory != node.dataDirectory else {
                throw section.failure("data_dir", "is also nodes[\(index)].data_dir")
            }
        }
        let ports = [("client_port", node.clientPort), ("peer_port", node.peerPort), ("admin_port", node.adminPort)]
        for (key, port) in ports {
            if let other = taken[port] { throw section.failure(key, "\(port) is also \(other)") }
            taken[port] = "\(section.path).\(key)"
        }
    }

    private static func sameHost(_ a: String, _ b: String) -> Bool {
        HostName(a) == HostName(b) || ConfigFile.isLoopback(a) && ConfigFile.isLoopback(b)
    }
}
