internal import ArgumentParser
internal import NIOCore
internal import NIOPosix
internal import RoostClient
internal import RoostProtocol

/// A client for the node that the Debian package has installed on this machine. It queries the node's admin port, and
/// tests the public URL by connecting as an app would.
struct InstalledNode {
    private static let usersPerPage: Int = 1_000

    private let access: AdminAccess
    private let tls: ClientTLS

    init(caFile: String?) throws {
        access = try AdminAccess.parse(["--config", SetupPaths.cluster] + (caFile.map { ["--ca-file=\($0)"] } ?? []))
        tls = try access.config.tls() ?? ClientTLS()
    }

    func withClient<Value>(_ body: (AdminClient) async throws -> Value) async throws -> Value {
        try await AdminClient.with(access.endpoints(), tls: tls, body)
    }

    /// Returns why the node is not ready, or nil if it is.
    func readinessProblem() async -> String? {
        do {
            _ = try await withClient { try await $0.get("/readyz") }
            return nil
        } catch {
            return Failure(describing: error)?.message ?? "\(error)"
        }
    }

    func state() async throws -> ClusterState {
        try await withClient { client in
            let team = try await client.get("/admin/team")
            let nodes = try await client.get("/admin/overview")["nodes"]?.arrayValue ?? []
            return ClusterState(
                clientURL: try await client.get("/admin/cluster")["client_url"]?.stringValue,
                team: team["team"]?["name"]?.stringValue, isRegistrationOpen: team["registration"] != .string("closed"),
                admin: try await anyAdmin(client),
                hasBackup: nodes.contains {
                    $0["metrics"]?["roost_last_backup_timestamp_seconds"]?.doubleValue ?? 0 > 0
                })
        }
    }

    private func anyAdmin(_ client: AdminClient) async throws -> String? {
        var after = ""
        while true {
            let page = try await client.get("/admin/users?limit=\(Self.usersPerPage)\(after)").arrayValue ?? []
            let admin = page.first { user in
                user["role"] == .string("admin")
                    && !["bot", "disabled", "deleted"].contains { user[$0] == .bool(true) }
            }
            if let admin { return admin["username"]?.stringValue }
            guard page.count == Self.usersPerPage, let last = page.last?["user_id"]?.stringValue else { return nil }
            after = "&after=\(last)"
        }
    }

    /// Tests the URL by opening a WebSocket without a token. A working node upgrades the connection, and only then
    /// refuses the session.
    /// - Returns: why the test failed, or nil if a node responded.
    func handshakeProblem(at url: String) async -> String? {
        guard let server = ServerAddress(url) else { return "it is not a URL" }
        let request = DialRequest(
            server: server, tls: tls, target: "/api/ws/me?device_id=setup", protocols: "roost.v1", timeout: .seconds(5))
        do {
            let loop = MultiThreadedEventLoopGroup.singleton.next()
            try await WebSocketDialer.dial(request, on: loop, delegate: IgnoredSession()).get().close()
            return nil
        } catch DialError.refused(let status, let body, _) {
            if status == 401, case .error? = try? ServerFrame(parsing: ByteBuffer(string: body)) { return nil }
            return "the response has the status \(status)"
        } catch DialError.unreachable(let reason) {
            return reason
        } catch {
            return "\(error)"
        }
    }

    static func acceptsConnections(host: String, port: Int) async -> Bool {
        let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connectTimeout(.seconds(2))
        guard let channel = try? await bootstrap.connect(host: host, port: port).get() else { return false }
        channel.close(promise: nil)
        return true
    }
}

private final class IgnoredSession: WebSocketDelegate, Sendable {
    func webSocketReceived(_ messages: [ByteBuffer]) {}
    func webSocketClosed(code: UInt16?, reason: String) {}
    func webSocketWritabilityChanged(_ writable: Bool) {}
}
