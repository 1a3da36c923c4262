internal import ArgumentParser
package import RoostBackup
package import RoostClient
internal import Synchronization

/// How `backup`, `export` and `import` reach the cluster.
struct DataOptions: ParsableArguments {
    @Option(help: "The most to transfer in a second, in MB; at least 0.01.")
    var rate = 8.0

    @OptionGroup var admin: AdminAccess

    /// - Parameter activity: the name under which the bytes are counted on a terminal, if they are to be.
    func with<Value>(
        onlyReads: Bool = false, showing activity: String? = nil, _ body: (DataClient) async throws -> Value
    ) async throws -> Value {
        guard rate >= 0.01 else { throw Failure("--rate must be at least 0.01", .usage) }
        let progress = activity.map(TransferProgress.init)
        defer { Console.progress("") }
        return try await DataClient.with(
            { [admin] in try admin.endpoints() }, tls: admin.config.tls(), bytesPerSecond: rate * 1e6,
            onlyReads: onlyReads, onTransfer: { progress?.add(bytes: $0) }, body)
    }
}

extension Failure {
    /// Names what a backup or an export lacks. Nil if it is complete.
    /// - Parameter subject: how the sentence begins.
    init?(_ subject: String, lacks unreadable: Set<String>, losses: [String]) {
        var parts: [String] = []
        if !unreadable.isEmpty {
            parts.append(
                "attachments of which no intact copy could be read: " + unreadable.sorted().joined(separator: ", "))
        }
        if !losses.isEmpty {
            parts.append("what damage has destroyed (see roost doctor): " + losses.joined(separator: "; "))
        }
        guard !parts.isEmpty else { return nil }
        self.init("\(subject) lacks " + parts.joined(separator: ", and "))
    }
}

extension DataClient {
    /// - Parameter endpoints: is asked again when a node refuses its token. A node that is upgraded or replaced during a
    ///   long backup comes back with a new one.
    package static func with<Value>(
        _ endpoints: @escaping @Sendable () throws -> [AdminEndpoint], tls: ClientTLS? = nil, bytesPerSecond: Double,
        onlyReads: Bool = false, expectsCluster: Bool = false, onTransfer: @escaping @Sendable (Int) -> Void = { _ in },
        _ body: (DataClient) async throws -> Value
    ) async throws -> Value {
        let first = try endpoints()
        return try await AdminClient.with(first, tls: tls) { admin in
            // One for each node, so that a node that hangs is not asked first every time.
            let calls = zip(first, admin.transport.perServer).map { endpoint, transport -> Endpoint in
                let current = Mutex(endpoint)
                return { method, target, bytes in
                    func send(token: String?) async throws -> APIResponse {
                        try await transport.forFile(of: bytes?.count ?? 0, type: "application/json")
                            .call(method, target, token: token, body: bytes, repeatable: true)
                    }
                    var used = current.withLock { $0 }
                    var answer = try await send(token: used.token)
                    if answer.status == 401, let fresh = try? endpoints().first(where: { $0.url == endpoint.url }),
                        fresh.token != nil, fresh.token != used.token
                    {
                        used = fresh
                        current.withLock { $0 = fresh }
                        answer = try await send(token: fresh.token)
                    }
                    if answer.status == 401, used.token == nil {
                        throw Refusal(status: 401, detail: used.problem ?? AdminEndpoint.generalAdvice)
                    }
                    onTransfer((bytes?.count ?? 0) + answer.body.count)
                    return (status: answer.status, body: answer.body)
                }
            }
            return try await body(
                DataClient(calls, bytesPerSecond: bytesPerSecond, onlyReads: onlyReads, expectsCluster: expectsCluster))
        }
    }
}
