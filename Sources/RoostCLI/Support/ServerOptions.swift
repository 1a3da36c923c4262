internal import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostNode
internal import RoostServer

/// `--config`, where a command can do without the file.
struct ConfigOptions: ParsableArguments {
    static let defaultPath = "cluster.json"

    @Option(help: "The cluster file (default: cluster.json).")
    var config: String?

    @Option(help: "PEM file with CAs to trust for https:// in addition to the system's (default: $ROOST_CA_FILE).")
    var caFile: String?

    /// Nil: the system's CAs alone.
    func tls() throws -> ClientTLS? {
        guard let path = caFile ?? ProcessInfo.processInfo.environment["ROOST_CA_FILE"] else { return nil }
        do throws(RoostError) {
            return try ClientTLS(caFile: path)
        } catch {
            throw Failure("--ca-file: \(error.detail)", .usage)
        }
    }

    /// Loads the named file, which must exist, or else `cluster.json` in the current directory if there is one.
    func loadIfPresent() throws -> ClusterConfig? {
        if let config { return try ConfigFile.load(path: config) }
        return FileManager.default.fileExists(atPath: Self.defaultPath)
            ? try ConfigFile.load(path: Self.defaultPath) : nil
    }

    func load() throws -> ClusterConfig { try ConfigFile.load(path: config ?? Self.defaultPath) }

    /// Falls back to the Debian package's file. Not for commands that start nodes: they would run as the wrong user.
    func loadOrInstalled() throws -> ClusterConfig {
        guard FileManager.default.fileExists(atPath: "/etc/roost") else { return try load() }
        return try loadIfPresent() ?? ConfigFile.load(path: "/etc/roost/cluster.json")
    }
}

extension ClusterConfig.Node {
    func clientURL(_ security: ClusterConfig.Security) -> String {
        ServerAddress(host: host, port: clientPort, isSecure: security.clientCertificate != nil).description
    }
    func adminURL(_ security: ClusterConfig.Security) -> String {
        // An endpoint on loopback does not answer at the machine's address.
        let isHidden = ConfigFile.isLoopback(security.adminHost) && !ConfigFile.isLoopback(host)
        let host = isHidden ? security.adminHost : host
        return ServerAddress(host: host, port: adminPort, isSecure: security.adminCertificate != nil).description
    }
}

extension ClusterConfig {
    /// Of all nodes.
    var clientURLs: [String] { nodes.map { $0.clientURL(security) } }
    var adminURLs: [String] {
        var seen: Set<String> = []
        return nodes.map { $0.adminURL(security) }.filter { seen.insert($0).inserted }
    }
}

/// Which nodes a client talks to.
struct ServerOptions: ParsableArguments {
    static let defaultServer = "http://127.0.0.1:8001"

    @Option(
        help:
            "A node, as http://host:port; may be repeated (default: the nodes in the cluster file, else \(Self.defaultServer))."
    )
    var server: [String] = []

    @OptionGroup var configOptions: ConfigOptions

    /// - Parameter others: include the cluster file's other nodes, for failover. Implied if no node was chosen.
    func urls(others: Bool) throws -> [String] {
        for url in server where ServerAddress(url) == nil {
            throw Failure("--server: \"\(url)\" is not http://host:port", .usage)
        }
        guard others || server.isEmpty, let config = try configOptions.loadIfPresent() else {
            return server.isEmpty ? [Self.defaultServer] : server
        }
        let nodes = config.clientURLs
        if server.isEmpty { return nodes }
        let known = Set(nodes.compactMap { ServerAddress($0) })
        // Ignore the file if it describes another cluster.
        guard server.contains(where: { ServerAddress($0).map(known.contains) ?? false }) else { return server }
        return server + nodes.filter { !server.contains($0) }
    }
}

extension RoostClient {
    /// Runs `body` with a client that is shut down afterwards.
    static func with<Value>(_ servers: [String], tls: ClientTLS?, _ body: (RoostClient) async throws -> Value)
        async throws -> Value
    {
        let client = try await reporting { try RoostClient(servers: servers, tls: tls) }
        return try await ensuring(client.shutdown) { try await reporting { try await body(client) } }
    }
}
