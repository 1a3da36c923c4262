import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostChat
import RoostModel
import RoostNode
import RoostOperations
import Testing

@testable import RoostAPI
@testable import RoostServerTesting

private let anyID: String = "0198c0de-0000-7000-8000-000000000001"

/// A request that changes something is refused if it has a key that its route neither takes nor returns.
@Suite struct RouteKeyTests {
    /// The routes that accept any key, because others define their formats.
    private static let unchecked: Set<String> = [
        "POST /hooks/{code}", "POST /mcp", "PUT /files/{file_id}", "PUT /admin/data/uploads/{file_id}",
    ]

    private func changingRoutes(in file: String) throws -> [(method: String, path: String, schemes: [String])] {
        let data = Data(try #require(WebSource.program.file("Web/reference/\(file)")).bytes.readableBytesView)
        let document = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        var routes: [(method: String, path: String, schemes: [String])] = []
        for (path, methods) in try #require(document["paths"] as? [String: [String: [String: Any]]]) {
            for (method, operation) in methods where method != "get" {
                let ways = try #require((operation["security"] ?? document["security"]) as? [[String: Any]])
                routes.append((method.uppercased(), path, ways.flatMap(\.keys)))
            }
        }
        return routes
    }

    @Test func everyChangingRouteRefusesAnUnknownKeyAndChangesNothing() async throws {
        try await TestServer.run(node: FakeNode { $0.limits.callsPerSecondUser = 0 }) { server in
            let token = try await server.user("ann", role: .admin).token
            let key = try await server.apiKey("admin")
            let before = server.node.state.withLockedValue { $0.proposals }
            var skipped: Set<String> = []
            for (file, connect) in [("openapi.json", server.connect), ("admin/openapi.json", server.connectAdmin)] {
                for (method, path, schemes) in try changingRoutes(in: file) {
                    let route = "\(method) \(path)"
                    guard !Self.unchecked.contains(route) else {
                        skipped.insert(route)
                        continue
                    }
                    let target = path.replacing(/\{\w+\}/, with: anyID)
                    let credential = schemes.contains("token") ? token : schemes == ["apiKey"] ? key : nil
                    for (query, body) in [("", #"{"misspelt":true}"#), ("?misspelt=true", "{}")] {
                        let connection = try await connect()
                        let response = try await connection.call(method, target + query, token: credential, body: body)
                        #expect(response.status == 400 && response.text.contains("misspelt"), "\(route)\(query)")
                        await connection.close()
                    }
                }
            }
            #expect(skipped == Self.unchecked)
            #expect(server.node.state.withLockedValue { $0.proposals == before && !$0.drained })
        }
    }

    @Test(arguments: [
        ("POST", "/api/logout", #"{"everywere":true}"#, "there is no field everywere: this route takes everywhere"),
        (
            "PUT", "/api/me", #"{"name":"Ann","status":{"txt":"away"}}"#,
            "there is no field status.txt: status takes emoji, text, until"
        ),
        (
            "PUT", "/api/me", #"{"quiet_hours":{"zone":"UTC","ranges":[{"days":[1]},{"form":"22:00"}]}}"#,
            "there is no field quiet_hours.ranges.form: quiet_hours.ranges takes days, from, to"
        ),
        (
            "DELETE", "/api/me?message=remove", "{}",
            "there is no query parameter message: this route takes messages"
        ),
        ("DELETE", "/api/devices/phone", "linked=true", "this route takes no body: leave it out"),
        (
            "POST", "/api/threads/read", #"{"\#(String(repeating: "a", count: 5_000))":1}"#,
            "there is no field \(String(repeating: "a", count: 64))…: this route takes none"
        ),
        // The route returns this key, but a link would silently never expire.
        (
            "POST", "/api/conversations/\(anyID)/invites", #"{"expires_at":1}"#,
            "there is no field expires_at: this route takes expires_in, max_uses"
        ),
    ])
    func theErrorNamesTheKey(method: String, target: String, body: String, detail: String) async throws {
        try await TestServer.run { server in
            let token = try await server.user("ann").token
            let response = try await server.connect().call(method, target, token: token, body: body)
            #expect(response.status == 400 && response.object["detail"] as? String == detail)
            #expect(server.node.state.withLockedValue { $0.proposals.isEmpty })
        }
    }

    @Test func aRequestWithoutACredentialLearnsNothingAboutKeys() async throws {
        try await TestServer.run { server in
            let response = try await server.connect().call("PUT", "/api/me", body: #"{"misspelt":1}"#)
            #expect(response.status == 401)
        }
    }

    @Test func theDashboardDrainsOnlyTheNodeThatItNames() async throws {
        try await TestServer.run { server in
            for (name, isDrained) in [("node-2", false), ("node-1", true)] {
                let body = #"{"node_id":"\#(name)"}"#
                let response = try await server.connectAdmin().call("POST", "/admin/drain", body: body)
                #expect(response.status == (isDrained ? 200 : 400))
                #expect(server.node.state.withLockedValue { $0.drained } == isDrained)
            }
        }
    }
}
