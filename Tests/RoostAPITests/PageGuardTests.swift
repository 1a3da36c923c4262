import NIOConcurrencyHelpers
import RoostNode
import Testing

@testable import RoostServerTesting

/// What a page in an operator's browser can send to the admin port, and what it gets.
@Suite(.timeLimit(.minutes(5))) struct PageGuardTests {
    private static let read = "GET /admin/users"
    private static let json = "content-type: application/json"

    /// Of one call; the headers stand for all that tells clients apart.
    private func status(
        _ call: String, _ headers: [String], body: String? = nil, token: String? = "let-me-in", at server: TestServer
    ) async throws -> TestResponse {
        let connection = try await server.connectAdmin()
        var lines = headers + (body.map { ["content-length: \($0.utf8.count)"] } ?? [])
        if let token { lines.append("authorization: Bearer \(token)") }
        let version = call.contains("HTTP/") ? "" : " HTTP/1.1"
        try await connection.send("\(call)\(version)\r\n" + lines.map { $0 + "\r\n" }.joined() + "\r\n" + (body ?? ""))
        return try await connection.response()
    }

    /// The names of loopback, of the nodes and of the configuration are the port's own; a page's site is none of them,
    /// whatever its address has become.
    @Test func onlyKnownNamesAreAnswered() async throws {
        let node = FakeNode {
            $0.security.adminHosts = ["Roost.example.com", "2001:db8::1"]
            $0.security.adminToken = "let-me-in"
            $0.nodes[0].host = "node-a.lan"
        }
        try await TestServer.run(node: node) { server in
            for host in [
                "localhost", "LOCALHOST:9001", "localhost.:9001", "127.0.0.1:9001", "127.8.9.1", "[::1]:9001", "[::1]",
                "[0:0:0:0:0:0:0:1]:9001", "[::ffff:127.0.0.1]", "roost.example.com", "ROOST.example.com.:80",
                "[2001:DB8:0::1]:9001", "node-a.lan:9001",
            ] {
                #expect(try await status(Self.read, ["host: \(host)"], at: server).status == 200, "\(host)")
            }
            for host in [
                "evil.example", "evil.example:9001", "localhost.evil.example", "127.0.0.1.evil.example",
                "192.0.2.1:9001",
                "::1", "[::2]", "[localhost]", "localhost:9001:9001", "evil.example@localhost", "localhost:80x",
                "127.0.0.1, evil.example", "", "[]", "[", ":9001",
            ] {
                let refused = try await status(Self.read, ["host: \(host)"], at: server)
                #expect(refused.status == 421 && refused.code == "unknown_host", "\(host)")
            }
            // No browser leaves it out, but who does can't be told from one.
            #expect(try await status("\(Self.read) HTTP/1.0", [], at: server).status == 421)
            #expect(try await status("\(Self.read) HTTP/1.0", ["host: localhost"], at: server).status == 200)
            let two = ["host: localhost", "host: evil.example"]
            #expect(try await status(Self.read, two, at: server).status == 400)
            #expect(try await status("\(Self.read) HTTP/1.0", two, at: server).status == 400)
            // Who looks after a node's health calls it anything.
            #expect(try await status("GET /livez", ["host: 10.1.2.3"], at: server).status == 200)
            #expect(try await status("GET /readyz HTTP/1.0", [], at: server).status == 200)
        }
    }

    /// Where every call needs a token, that is enough: a monitor may know the node by any name.
    @Test func aTokenNeedsNoKnownName() async throws {
        try await TestServer.run(node: .withAdminToken("let-me-in", of: "ops")) { server in
            let headers = ["host: monitored.example"]
            let seen = try await status("GET /metrics", headers, at: server)
            #expect(seen.status == 200)
            #expect(try await status("GET /metrics", headers, token: nil, at: server).status == 401)
        }
    }

    @Test func pagesOfOtherSitesChangeNothing() async throws {
        try await TestServer.run(node: FakeNode { $0.security.adminToken = "let-me-in" }) { server in
            let host = "host: localhost:9001"
            let account = #"{"username":"mallory","password":"secret words","role":"admin"}"#
            for foreign in [
                ["origin: http://evil.example"], ["origin: null"], ["origin: http://localhost:3000"],
                ["origin: http://localhost:9001.evil.example"], ["sec-fetch-site: cross-site"],
                ["sec-fetch-site: same-site"], ["sec-fetch-site: same-origin", "sec-fetch-site: cross-site"],
                ["sec-fetch-site: cross-site", "sec-fetch-dest: document"],
            ] {
                for (call, body) in [("POST /admin/users", account), ("POST /admin/drain", nil)] {
                    let refused = try await status(call, [host, Self.json] + foreign, body: body, at: server)
                    #expect(refused.status == 403 && refused.code == "forbidden", "\(call) \(foreign)")
                }
            }
            // As a form sends it, by a browser that says nothing of where it comes from.
            for type in [
                ["content-type: text/plain"], ["content-type: application/x-www-form-urlencoded"], [],
                ["content-type: text/plain; application/json"], [Self.json, "content-type: text/plain"],
            ] {
                let refused = try await status("POST /admin/users", [host] + type, body: account, at: server)
                #expect(refused.status == 415 && refused.code == "not_json", "\(type)")
            }
            let form = [host, "content-type: text/plain"]
            #expect(try await status("POST /admin/drain", form, at: server).status == 415)
            // A read stays one, whatever it says.
            let override = [host, "x-http-method-override: POST"]
            #expect(try await status("GET /admin/drain", override, at: server).status == 405)
            #expect(server.node.state.withLockedValue { $0.accounts.isEmpty && !$0.drained })

            // The port's own page, and who is no browser.
            for own in [["origin: http://localhost:9001", "sec-fetch-site: same-origin"], []] {
                let made = try await status("POST /admin/users", [host, Self.json] + own, body: account, at: server)
                #expect(made.status == (own.isEmpty ? 409 : 200), "\(made.text)")
            }
            #expect(try await status("POST /admin/drain", [host], at: server).status == 200)
        }
    }

    /// A page can't see an answer, but can measure it; a link is another matter.
    @Test func pagesOfOtherSitesReadNothing() async throws {
        try await TestServer.run(node: FakeNode { $0.security.adminToken = "let-me-in" }) { server in
            let host = "host: localhost:9001"
            for foreign in ["origin: http://evil.example", "sec-fetch-site: cross-site"] {
                #expect(try await status(Self.read, [host, foreign], at: server).status == 403)
            }
            let link = [host, "sec-fetch-site: cross-site", "sec-fetch-dest: document"]
            #expect(try await status(Self.read, link, at: server).status == 200)
            // Nobody is allowed anything by a preflight.
            let preflight = [host, "origin: http://evil.example", "access-control-request-method: POST"]
            let answer = try await status("OPTIONS /admin/users", preflight, at: server)
            #expect(answer.status == 405 && !answer.headers.keys.contains { $0.hasPrefix("access-control") })
        }
    }

    /// On the client port, a page of another site cannot register, and no form can.
    @Test func formsOfOtherSitesMakeNoAccounts() async throws {
        try await TestServer.run { server in
            let body = #"{"username":"alice","password":"secret"}"#
            func register(_ headers: String) async throws -> Int {
                let connection = try await server.connect()
                try await connection.send(
                    "POST /api/register HTTP/1.1\r\nhost: x\r\n\(headers)content-length: \(body.utf8.count)\r\n\r\n\(body)"
                )
                return try await connection.response().status
            }
            let foreign = try await register("origin: http://evil.example\r\ncontent-type: text/plain\r\n")
            let form = try await register("origin: http://x\r\ncontent-type: text/plain\r\n")
            #expect([foreign, form] == [403, 415])
            #expect(try await register("") == 200)
        }
    }
}
