import NIOCore
import RoostCertificates
import RoostModel
import RoostNode
import Testing

@testable import RoostHTTPServer
@testable import RoostServerTesting

/// These tests check only that things take long enough, which a slow machine cannot break.
@Suite(.timeLimit(.minutes(5))) struct AnonymousPaceTests {
    private func node(perSecond: Int, _ change: (inout ClusterConfig) -> Void = { _ in }) -> FakeNode {
        FakeNode {
            $0.limits.anonymousRequestsPerSecond = perSecond
            $0.limits.limitLoopback = 1
            change(&$0)
        }
    }

    @Test(arguments: [
        ("GET /", "", 200), ("GET /api/auth", "", 200), ("GET /nothing", "", 404), ("PUT /api/login", "", 405),
        ("GET /api/conversations", "authorization: Bearer forged\r\n", 401), ("GET /livez", "", 200),
        ("OPTIONS /api/me", "access-control-request-method: GET\r\n", 204),
    ])
    func requestsWaitForTheirTurn(line: String, headers: String, status: Int) async throws {
        try await TestServer.run(node: node(perSecond: 20)) { server in
            let start = ContinuousClock.now
            let connection = try await line.hasSuffix("livez") ? server.connectAdmin() : server.connect()
            try await connection.send(String(repeating: "\(line) HTTP/1.1\r\nhost: x\r\n\(headers)\r\n", count: 9))
            for _ in 0..<9 { #expect(try await connection.response().status == status) }
            #expect(ContinuousClock.now - start >= .milliseconds(600))
        }
    }

    @Test(arguments: [
        ("POST /api/login HTTP/1.1\r\nhost: x\r\ncontent-length: 262144\r\n\r\n", 413), ("nonsense\r\n\r\n", 400),
        (TestUpgrade.request(user: "me"), 401),
    ])
    func connectionsWaitForTheirTurn(request: String, status: Int) async throws {
        try await TestServer.run(node: node(perSecond: 20)) { server in
            let start = ContinuousClock.now
            for _ in 0..<4 {
                let connection = try await server.connect()
                try await connection.send(request)
                #expect(try await connection.response().status == status)
            }
            #expect(ContinuousClock.now - start >= .milliseconds(600))
        }
    }

    @Test func aTLSHandshakeCostsMore() async throws {
        let authority = try TestAuthority()
        let files = try authority.issue("127.0.0.1")
        let tls = try ListenerTLS(certificate: files.certificate, key: files.key)
        try await TestServer.run(node: node(perSecond: 20), tls: tls) { [authority] server in
            let start = ContinuousClock.now
            for _ in 0..<2 {
                let connection = try await server.connect()
                try await connection.send("not a ClientHello")
                _ = await connection.readToEnd()
            }
            #expect(ContinuousClock.now - start >= .milliseconds(800))
            withExtendedLifetime(authority) {}
        }
    }

    @Test func refusedConnectionsWaitToo() async throws {
        try await TestServer.run(node: node(perSecond: 20) { $0.limits.maxConnectionsPerAddress = 1 }) { server in
            let start = ContinuousClock.now
            let first = try await server.connect()
            for _ in 0..<3 { #expect(try await server.connect().response().status == 503) }
            #expect(ContinuousClock.now - start >= .milliseconds(600))
            await first.close()
        }
    }

    @Test func brokenRequestsAreRefusedInTurn() async throws {
        try await TestServer.run(node: node(perSecond: 20)) { server in
            var connections: [TestConnection] = []
            for _ in 0..<4 {
                let connection = try await server.connect()
                #expect(try await connection.call("GET", "/nothing").status == 404)
                try await connection.send("GET / HTTP/1.1\r\nhost: ")
                connections.append(connection)
            }
            let start = ContinuousClock.now
            for connection in connections { try await connection.endOutput() }
            for connection in connections { #expect(try await connection.response().status == 400) }
            #expect(ContinuousClock.now - start >= .milliseconds(300))
        }
    }

    @Test func emptyLinesAreReadSlowly() async throws {
        try await TestServer.run(node: node(perSecond: 10)) { server in
            let start = ContinuousClock.now
            let connection = try await server.connect()
            try await connection.send(String(repeating: "\r\n", count: 60_000))
            #expect(try await connection.call("GET", "/nothing").status == 404)
            #expect(ContinuousClock.now - start >= .milliseconds(600))
        }
    }

    @Test func aConnectionThatWaitsMakesRoom() async throws {
        try await TestServer.run(node: node(perSecond: 1), maxConnections: 2) { server in
            // A connection whose turn came in between would go to the end of the line.
            let connections = try await TestConnection.connect(port: server.client.port, count: 4)
            // The last two are still waiting when the server stops.
            for connection in connections.prefix(2) { #expect(await connection.readToEnd().readableBytes == 0) }
        }
    }

    /// If either kind counted, they would take longer than the time limit.
    @Test func usersWhoReconnectAreNotHeldUp() async throws {
        try await TestServer.run(node: node(perSecond: 1), maxConnections: 200) { server in
            for number in 0..<80 {
                let token = try await server.user("user\(number)").token
                #expect(try await server.connect().call("GET", "/api/me", token: token).status == 200)
                let socket = try await server.connect()
                try await socket.send(TestUpgrade.request(user: "me", protocols: "roost.v1, \(token)"))
                #expect(try await socket.response().status == 101)
            }
        }
    }

    @Test func clientsOfAProxyWaitThoughItDoesNot() async throws {
        try await TestServer.run(node: node(perSecond: 1) { $0.security.trustedProxies = ["127.0.0.1"] }) { server in
            let start = ContinuousClock.now
            let connection = try await server.connect()
            for _ in 0..<2 {
                try await connection.send("GET /nothing HTTP/1.1\r\nhost: x\r\nx-forwarded-for: 192.0.2.1\r\n\r\n")
                #expect(try await connection.response().status == 404)
            }
            #expect(ContinuousClock.now - start >= .seconds(1))
            for _ in 0..<80 { #expect(try await server.connect().call("GET", "/nothing").status == 404) }
        }
    }
}
