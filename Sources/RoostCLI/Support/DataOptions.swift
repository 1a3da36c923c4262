internal import ArgumentParser
package import RoostClient
package import RoostOperations
internal import RoostServer

/// How `backup`, `export` and `import` reach the cluster.
struct DataOptions: ParsableArguments {
    @Option(help: "The most to transfer in a second, in MB.")
    var rate = 8.0

    @OptionGroup var admin: AdminAccess

    func with<Value>(_ body: (DataClient) async throws -> Value) async throws -> Value {
        guard rate >= 0.01 else { throw Failure("--rate must be at least 0.01", .usage) }
        let (urls, token) = try admin.endpoints()
        return try await DataClient.with(
            urls: urls, token: token, tls: admin.config.tls(), bytesPerSecond: rate * 1e6, body)
    }
}

extension DataClient {
    package static func with<Value>(
        urls: [String], token: String? = nil, tls: ClientTLS? = nil, bytesPerSecond: Double,
        expectsCluster: Bool = false,
        _ body: (DataClient) async throws -> Value
    ) async throws -> Value {
        try await AdminClient.with(urls: urls, token: token, tls: tls) { admin in
            // One for each node, so that a node that hangs is not asked first every time.
            let endpoints = admin.transport.perServer.map { transport -> Endpoint in
                return { method, target, bytes in
                    let answer = try await transport.forFile(of: bytes?.count ?? 0, type: "application/json")
                        .call(method, target, token: token, body: bytes, repeatable: true)
                    return (status: answer.status, body: answer.body)
                }
            }
            return try await body(DataClient(endpoints, bytesPerSecond: bytesPerSecond, expectsCluster: expectsCluster))
        }
    }
}
