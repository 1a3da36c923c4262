internal import Foundation
internal import RoostCore
internal import RoostModel
internal import RoostNode

/// Reads `nodes`.
enum NodeKeys {
    static func read(_ value: ConfigValue, directory: String) throws(ConfigError) -> [ClusterConfig.Node] {
        guard case .array(let values) = value else {
            throw ConfigError(path: "nodes", reason: "must be an array, not \(value.kind)")
        }
        guard (1...Ring.maxMembers).contains(values.count) else {
            throw ConfigError(path: "nodes", reason: "must be 1 to \(Ring.maxMembers) nodes")
        }
        var nodes: [ClusterConfig.Node] = []
        for (index, value) in values.enumerated() {
            var section = try ConfigSection(value, path: "nodes[\(index)]")
            let node = try node(&section, directory: directory)
            try section.finish()
            try checkDistinct(node, from: nodes, section)
            nodes.append(node)
        }
        return nodes
    }

    /// Addresses that work on one machine, or behind a forwarder, and are a mistake elsewhere.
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

    private static func node(_ section: inout ConfigSection, directory: String) throws(ConfigError)
        -> ClusterConfig.Node
    {
        let id = try section.string("id")
        guard ConfigFile.isName(id) else { throw section.failure("id", ConfigFile.nameRule) }
        guard let host = try section.optionalHost("host") else { throw section.failure("host", "is missing") }
        let ports = 1...65_535
        let client = try section.integer("client_port", in: ports)
        let peer = try section.integer("peer_port", in: ports)
        let admin = try section.integer("admin_port", in: ports)
        let data = try section.string("data_dir")
        guard !data.isEmpty, !data.utf8.contains(0) else { throw section.failure("data_dir", "must be a path") }
        var node = ClusterConfig.Node(
            id: NodeID(id), host: host, clientPort: client, peerPort: peer, adminPort: admin,
            dataDirectory: ConfigFile.absolute(data, in: directory))
        // A directory that is in use stays in use, however odd its name.
        if !FileManager.default.fileExists(atPath: node.dataDirectory) {
            do { try LocalPath.check(data, for: "is") } catch { throw section.failure("data_dir", error.message) }
        }
        node.listenHost = try section.optionalHost("listen_host")
        if let url = try section.optionalString("client_url") {
            node.clientURL = ClusterConfig.Node.clientURL(from: url)
            guard node.clientURL != nil else { throw section.failure("client_url", ClusterConfig.Node.clientURLRule) }
        }
        node.zone = try section.optionalString("zone") ?? ""
        guard ConfigFile.isZone(node.zone) else { throw section.failure("zone", ConfigFile.zoneRule) }
        return node
    }

    /// Ids are unique in the cluster; ports and directories on each host.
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
            taken[port] = section.keyPath(key)
        }
    }

    private static func sameHost(_ a: String, _ b: String) -> Bool {
        HostName(a) == HostName(b) || ConfigFile.isLoopback(a) && ConfigFile.isLoopback(b)
    }
}
