internal import ArgumentParser
internal import Foundation
internal import RoostConfig
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// Options that give a node its addresses and data directory without an entry in `cluster.json`.
struct OwnNodeOptions: ParsableArguments {
    @Option(help: "Join a running cluster: host:peer_port of any of its nodes. Ignored once the node is a member.")
    var join: String?

    @Option(help: "The file with the cluster's secret (default: security.cluster_secret_file).")
    var clusterSecretFile: String?

    @Option(
        help: ArgumentHelp(
            "Get this node's certificate from the CA in this directory. If there is no CA, create one.",
            visibility: .hidden))
    var certificateAuthority: String?

    @Option(
        help: "The directory with ca.pem, ID.pem and ID.key (default: security.certificates, or tls in --data-dir).")
    var certificates: String?

    @Option(help: "The address that this node announces (default: from the file, or loopback for a local --join).")
    var host: String?
    @Option(help: "The address that it listens on, such as 0.0.0.0 (default: from the file, or the host).")
    var listenHost: String?
    @Option(help: "Port for clients (default: from the cluster file).")
    var clientPort: Int?
    @Option(help: "Port for the other nodes (default: from the cluster file).")
    var peerPort: Int?
    @Option(help: "Admin port, on loopback (default: from the cluster file).")
    var adminPort: Int?
    @Option(help: "Data directory (default: from the cluster file, or data/ID).")
    var dataDir: String?
    @Option(help: "What fails together with this node, such as its rack (default: from the cluster file, or the host).")
    var zone: String?

    private var isGiven: Bool {
        join != nil || host != nil || clientPort != nil || peerPort != nil || adminPort != nil || dataDir != nil
    }

    /// The configuration from the file, with these options applied to this node.
    func configuration(_ options: ConfigOptions, _ id: NodeID) throws -> ClusterConfig {
        // A node that is described by options is not the package's.
        let file =
            isGiven && options.isInstalled ? nil : isGiven ? try options.loadIfPresent() : try options.loadAsOwner()
        var config = file ?? ClusterConfig(cluster: "", replication: 1, nodes: [])
        config.hasFile = file != nil
        if let clusterSecretFile { config.security.clusterSecretFile = path(clusterSecretFile) }
        if let certificates {
            config.security.certificates = path(certificates)
            config.security.localAuthority = nil
        }
        if let certificateAuthority { config.security.localAuthority = path(certificateAuthority) }
        try LocalPath.check(dataDir, for: "--data-dir")
        guard ConfigFile.isZone(zone ?? "") else { throw Failure("--zone \(ConfigFile.zoneRule)", .usage) }
        let listed = config.node(id)
        guard isGiven || listed != nil else {
            throw Failure("nodes: there is no node with the id \"\(id)\"; use --join to add one", .configuration)
        }
        var own = ClusterConfig.Node(
            id: id, host: try address(host, "--host") ?? listed?.host ?? defaultHost(),
            clientPort: try port(clientPort ?? listed?.clientPort, "--client-port"),
            peerPort: try port(peerPort ?? listed?.peerPort, "--peer-port"),
            adminPort: try port(adminPort ?? listed?.adminPort, "--admin-port"),
            dataDirectory: dataDir.map(path) ?? listed?.dataDirectory ?? path("data/\(id)"),
            clientURL: listed?.clientURL, zone: zone ?? listed?.zone ?? "")
        own.listenHost = try address(listenHost, "--listen-host") ?? listed?.listenHost
        if !ConfigFile.isLoopback(own.host), certificateAuthority == nil { config.security.localAuthority = nil }
        if let place = config.nodes.firstIndex(where: { $0.id == id }) {
            config.nodes[place] = own
        } else {
            config.nodes.append(own)
        }
        return config
    }

    private func path(_ text: String) -> String { URL(fileURLWithPath: text).standardizedFileURL.path }

    private func address(_ given: String?, _ option: String) throws -> String? {
        guard let given else { return nil }
        guard let host = ConfigFile.host(from: given) else { throw Failure("\(option) \(ConfigFile.hostRule)", .usage) }
        return host
    }

    private func port(_ given: Int?, _ option: String) throws -> Int {
        guard let given else { throw Failure("\(option) is needed: no file lists this node", .configuration) }
        guard (1...65_535).contains(given) else { throw Failure("\(option): must be 1 to 65535", .configuration) }
        return given
    }

    private func defaultHost() throws -> String {
        if let join, join.hasPrefix("127.") || join.hasPrefix("localhost:") { return "127.0.0.1" }
        if join?.hasPrefix("[::1]:") == true { return "::1" }
        throw Failure("--host is needed: an address of this machine that the other nodes can reach", .configuration)
    }
}
