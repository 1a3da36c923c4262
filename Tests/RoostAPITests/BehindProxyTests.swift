import Foundation
import Logging
import NIOHTTP1
import RoostModel
import RoostNode
import RoostOperations
import Testing

@testable import RoostAPI
@testable import RoostFiles
@testable import RoostHTTPServer
@testable import RoostServerTesting

/// Both ports, as proxies and load balancers call them.
@Suite(.timeLimit(.minutes(5))) struct BehindProxyTests {
    private func get(_ target: String, _ headers: [String] = [], _ connection: TestConnection) async throws
        -> TestResponse
    {
        try await connection.send(
            (["GET \(target) HTTP/1.1", "host: x"] + headers + ["", ""]).joined(separator: "\r\n"))
        return try await connection.response()
    }

    @Test func onlyPlainLocalCallsCountAsLocal() async throws {
        let node = FakeNode {
            $0.security.adminHosts = ["roost.example"]
            $0.security.adminTokens = [.init(name: "ops", token: "let-me-in")]
        }
        try await TestServer.run(node: node) { server in
            func status(_ headers: [String], path: String = "users", version: String = "1.1") async throws -> Int {
                let connection = try await server.connectAdmin()
                let lines = ["GET /admin/\(path) HTTP/\(version)"] + headers + ["connection: close", "", ""]
                try await connection.send(lines.joined(separator: "\r\n"))
                return try await connection.response().status
            }
            let local = "host: localhost:9001"
            let own = "authorization: Bearer \(TestServer.ownToken)"
            let plain = try await status([local, own])
            #expect(plain == 200)
            #expect(try await status([local]) == 401)
            #expect(try await status([local], path: "cluster") == 200)
            #expect(try await status([local, "authorization: Bearer wrong"]) == 401)
            #expect(try await status([local, own], version: "1.0") == 401)
            for forwarded in [
                ["host: roost.example"], [local, "X-Forwarded-For: 127.0.0.1"], [local, "x-forwarded-host: a"],
                [local, "forwarded: for=192.0.2.1"], [local, "via: 1.1 proxy"], [local, "x-real-ip: 192.0.2.1"],
            ] {
                #expect(try await status(forwarded, path: "cluster") == 401, "\(forwarded)")
                #expect(try await status(forwarded + [own]) == 401, "\(forwarded)")
                #expect(try await status(forwarded + ["authorization: Bearer let-me-in"]) == 200, "\(forwarded)")
            }
        }
    }

    /// `/chat` is a folder of the web client too.
    @Test(arguments: ["/chat", "/team/files/chat"])
    func aProxyMayKeepThePathOrTakeItOff(_ base: String) async throws {
        let node = FakeNode { $0.nodes[0].clientURL = "https://example.org\(base)" }
        let pages = URL(fileURLWithPath: "\(#filePath)/../../../Web/chat").standardizedFileURL.path
        let scripts = try FileManager.default.subpathsOfDirectory(atPath: pages)
            .filter { $0.hasSuffix(".js") && !$0.hasPrefix("tests/") }
        try await TestServer.run(node: node) { server in
            let connection = try await server.connect()
            for name in scripts + ["index.html"] {
                let tag = try #require(WebSource.program.file("Web/chat/\(name)")?.tag)
                for target in ["/\(name)", "\(base)/\(name)?a"] {
                    #expect(try await get(target, [], connection).headers["etag"] == tag, "\(target)")
                }
            }
            let token = try await server.user("ann").token
            for target in ["/api/me", "\(base)/api/me"] {
                #expect(try await connection.call("GET", target, token: token).object["username"] as? String == "ann")
            }
            #expect(try await get("\(base)?a=b", [], connection).headers["location"] == "\(base)/?a=b")
            #expect(try await get("\(base)/", [], connection).status == 200)
            #expect(try await get("\(base)s/", [], connection).status == 404)
        }
    }

    @Test func aFilesAddressHasThePath() async throws {
        let ticket = FileTicket(purpose: .download, file: FileID(.zero), user: UserID(.zero))
        let headers: HTTPHeaders = ["host": "example.org", "x-forwarded-prefix": "/told/"]
        let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "/", headers: headers)
        let request = Request(HTTPCall(head: head), Logger(label: "test"))
        #expect(try await ticket.url(for: request, at: FakeNode()).hasPrefix("http://example.org/told/files/"))
        let node = FakeNode { $0.nodes[0].clientURL = "https://example.org/chat" }
        #expect(try await ticket.url(for: request, at: node).hasPrefix("https://example.org/chat/files/"))
    }

    @Test func answersFollowHTTP() async throws {
        #expect(HTTPHeaders.date(784_111_777) == "Sun, 06 Nov 1994 08:49:37 GMT")
        try await TestServer.run { server in
            let connection = try await server.connect()
            let page = try await get("HTTP://example.org:8001?a", [], connection)
            #expect(page.status == 200 && page.headers["date"]?.hasSuffix(" GMT") == true)
            let tag = try #require(page.headers["etag"])
            for (known, status) in [(tag, 304), (String(tag.dropFirst(2)), 304), ("*", 304), ("\"other\"", 200)] {
                #expect(try await get("/", ["if-none-match: \(known)"], connection).status == status, "\(known)")
            }
            // The name in the target counts, not that in Host.
            let admin = try await server.connectAdmin()
            let own = "authorization: Bearer \(TestServer.ownToken)"
            #expect(try await get("http://localhost/admin/users", [own], admin).status == 200)
        }
    }
}
