import NIOCore
import RoostNode
import Testing

@testable import RoostHTTPServer
@testable import RoostServerTesting

/// What a browser lets a page of another origin do, and see, at the client port.
@Suite(.timeLimit(.minutes(5))) struct CrossOriginTests {
    private static let shop = "origin: https://shop.example\r\n"

    private func send(_ call: String, _ headers: String, to server: TestServer) async throws -> TestResponse {
        let connection = try await server.connect()
        try await connection.send("\(call) HTTP/1.1\r\nhost: x\r\n\(headers)\r\n")
        return try await connection.response()
    }

    @Test func everyPageMayCall() async throws {
        try await TestServer.run { server in
            let asked =
                "\(Self.shop)access-control-request-method: PUT\r\naccess-control-request-headers: authorization\r\n"
            let preflight = try await send("OPTIONS /api/settings", asked, to: server)
            #expect(preflight.status == 204)
            #expect(preflight.headers["access-control-allow-origin"] == "*")
            #expect(preflight.headers["access-control-allow-methods"] == "GET, POST, PUT, DELETE")
            for name in ["authorization", "content-type", "roost-as"] {
                #expect(preflight.headers["access-control-allow-headers"]?.contains(name) == true)
            }
            #expect(preflight.headers["access-control-max-age"] == "86400")
            // Cookies and the like would make a page the user's.
            #expect(preflight.headers["access-control-allow-credentials"] == nil)
            // One that no browser sends.
            #expect(try await send("OPTIONS /api/settings", "", to: server).status == 405)

            let alice = try await server.user("alice")
            let token = "authorization: Bearer \(alice.token)\r\n"
            let answer = try await send("GET /api/settings", Self.shop + token, to: server)
            #expect(answer.status == 200 && answer.headers["access-control-allow-origin"] == "*")
        }
    }

    /// Of an answer without the header a page sees nothing, not even its status.
    @Test func refusalsAreSeen() async throws {
        let node = FakeNode {
            $0.limits.maxHTTPBody = 1_024
            $0.limits.loginsPerMinuteAddress = 1
            $0.limits.limitLoopback = 1
        }
        try await TestServer.run(node: node) { server in
            func login(_ length: Int = 2) -> String {
                Self.shop + "content-type: application/json\r\ncontent-length: \(length)\r\n"
            }
            let body = #"{"username":"a","password":"b"}"#
            let calls = [
                (401, try await send("GET /api/settings", Self.shop, to: server)),
                (404, try await send("GET /nothing", Self.shop, to: server)),
                (413, try await send("POST /api/login", login(2_000), to: server)),
                (400, try await send("GET /", "host: y\r\n\(Self.shop)", to: server)),
                (401, try await send("POST /api/login", login(body.utf8.count) + "\r\n" + body, to: server)),
                (429, try await send("POST /api/login", login(body.utf8.count) + "\r\n" + body, to: server)),
            ]
            for (status, answer) in calls {
                #expect(answer.status == status, "\(answer.text)")
                #expect(answer.headers["access-control-allow-origin"] == "*", "\(status)")
            }
            #expect(calls.last?.1.headers["access-control-expose-headers"] == "retry-after")
        }
        try await TestServer.run(maxConnections: 0) { server in
            let full = try await server.connect().response()
            #expect(full.status == 503 && full.headers["access-control-allow-origin"] == "*")
            #expect(full.headers["access-control-expose-headers"] == "retry-after")
        }
    }

    @Test func onlyThoseOfTheListMayCall() async throws {
        let node = FakeNode { $0.security.allowedOrigins = ["https://shop.example", "http://localhost:3000"] }
        try await TestServer.run(node: node) { server in
            let known = try await send("GET /api/settings", Self.shop, to: server)
            #expect(known.headers["access-control-allow-origin"] == "https://shop.example")
            #expect(known.headers["vary"] == "origin")
            for other in ["http://shop.example", "https://shop.example.evil.example", "null", "http://localhost:3001"] {
                let answer = try await send("GET /api/settings", "origin: \(other)\r\n", to: server)
                #expect(answer.headers["access-control-allow-origin"] == nil, "\(other)")
                #expect(answer.headers["vary"] == "origin")
            }
        }
    }

    @Test func originsAreWrittenAsBrowsersDo() {
        for right in ["*", "https://shop.example", "http://localhost:3000", "http://[::1]:80", "capacitor://localhost"]
        {
            #expect(CrossOrigin.isOrigin(right), "\(right)")
        }
        for wrong in [
            "", "shop.example", "https://", "https://shop.example/", "https://Shop.example", "https://a.example/b",
            "https://*.example", "null", "://a",
        ] {
            #expect(!CrossOrigin.isOrigin(wrong), "\(wrong)")
        }
    }
}
