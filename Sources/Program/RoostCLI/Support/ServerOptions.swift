internal import ArgumentParser
internal import RoostClient
internal import RoostConfig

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
        let server = try ServerAddress.urls(in: server, of: "--server")
        guard others || server.isEmpty, let config = try configOptions.loadIfPresent(for: .caller) else {
            return server.isEmpty ? [Self.defaultServer] : server
        }
        let nodes = config.clientURLs
        if server.isEmpty { return nodes }
        let known = Set(nodes.compactMap { ServerAddress($0) })
        // Ignore the file if it describes another cluster.
        guard server.contains(where: { ServerAddress($0).map(known.contains) ?? false }) else { return server }
        return server + nodes.filter { !server.contains($0) }
    }

    /// One HTTP call of the API, and the answer's body.
    /// - Throws: one line for an answer that is not a success.
    func call(_ method: String, _ target: String, token: String?, body: [UInt8]?) async throws -> [UInt8] {
        let answer = try await RoostClient.with(urls(others: false), tls: configOptions.tls()) {
            try await $0.call(method, target, token: token, body: body)
        }
        guard answer.isSuccess else { throw Failure(APICoding.error(of: answer)) }
        return answer.body
    }
}

extension ServerAddress {
    /// The addresses of an option. Each value may be a list with commas, and `http://` may be left out.
    package static func urls(in values: [String], of option: String) throws -> [String] {
        try values.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }.map { text in
            let url = text.contains("://") ? String(text) : "http://\(text)"
            guard ServerAddress(url) != nil, text.contains(":") else {
                throw Failure("\(option): \"\(text)\" is not http://host:port", .usage)
            }
            return url
        }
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
