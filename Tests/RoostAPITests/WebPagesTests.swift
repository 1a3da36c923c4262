import Foundation
import NIOCore
import RoostOperations
import Testing

@testable import RoostAPI
@testable import RoostServerTesting

/// The pages at `/` of both ports.
@Suite(.timeLimit(.minutes(5))) struct WebPagesTests {
    private static let script = String(repeating: "export const answer = 42\n", count: 100)

    /// A copy of the repository with few files.
    private func withPages(_ body: (TestServer, URL) async throws -> Void) async throws {
        let root = FileManager.default.temporaryDirectory.appendingPathComponent("roost-pages-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: root) }
        for (path, text) in [
            ("secret.txt", "secret"), ("Web/chat/index.html", "<title>chat</title>"), ("Web/chat/.hidden", "secret"),
            ("Web/chat/css/page.css", "a{}"), ("Web/dashboard/index.html", "<title>dashboard</title>"),
            ("Clients/JavaScript/client.js", Self.script), ("Clients/JavaScript/client/part.js", "1"),
            ("Clients/JavaScript/package.json", "{}"),
        ] {
            let file = root.appendingPathComponent(path)
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data(text.utf8).write(to: file)
        }
        try await TestServer.run(web: .directory(root.path)) { try await body($0, root) }
    }

    private func get(_ path: String, _ headers: String = "", _ connection: TestConnection) async throws -> TestResponse
    {
        try await connection.send("GET \(path) HTTP/1.1\r\nhost: x\r\n\(headers)\r\n")
        return try await connection.response()
    }

    @Test func eachPortHasItsPages() async throws {
        try await withPages { server, _ in
            let client = try await server.connect()
            let admin = try await server.connectAdmin()
            for (path, type, text) in [
                ("/", "text/html; charset=utf-8", "<title>chat</title>"),
                ("/?a=b", "text/html; charset=utf-8", "<title>chat</title>"),
                ("/css/page.css", "text/css; charset=utf-8", "a{}"),
                ("/client.js", "text/javascript; charset=utf-8", Self.script),
                ("/client/part.js", "text/javascript; charset=utf-8", "1"),
            ] {
                let page = try await get(path, "", client)
                #expect(page.status == 200 && page.text == text, "\(path)")
                #expect(page.headers["content-type"] == type)
                #expect(page.headers["x-content-type-options"] == "nosniff")
                let policy = try #require(page.headers["content-security-policy"])
                #expect(policy.contains("default-src 'self'") && !policy.contains("unsafe"))
            }
            #expect(try await get("/", "", admin).text == "<title>dashboard</title>")
            #expect(try await get("/client.js", "", admin).status == 404)
            #expect(
                try await client.call("HEAD", "/client.js").headers["content-length"] == "\(Self.script.utf8.count)")
            #expect(try await client.call("POST", "/", body: "{}").status == 404)
        }
    }

    @Test func sharingWithoutTheServiceWorkerLeadsToThePage() async throws {
        try await withPages { server, _ in
            let response = try await server.connect().call("POST", "/share", body: "text=Soup")
            #expect(response.status == 303)
            #expect(response.headers["location"] == "./#share-again")
        }
    }

    /// Nothing of the repository is needed where it runs.
    @Test(arguments: ["Web/chat/index.html", "Web/dashboard/index.html", "Clients/JavaScript/client.js"])
    func theProgramHasItsPages(_ path: String) {
        #expect(WebSource.program.file(path) != nil)
    }

    @Test(arguments: ["/marked.min.js", "/prism-core.min.js"])
    func aPackagesScriptIsServedWithItsNotice(_ path: String) throws {
        for source in [WebSource.program, .directory("/nowhere")] {
            let file: WebFile = try #require(WebPages.chat(source).file(at: path[...]))
            #expect(String(buffer: file.bytes).contains(path == "/marked.min.js" ? "Copyright" : "@license MIT"))
        }
    }

    @Test func nothingElseIsServed() async throws {
        try await withPages { server, _ in
            for path in [
                "/nothing", "/css", "/css/", "/package.json", "/.hidden", "/../../secret.txt",
                "/css/../../../secret.txt",
                "/%2e%2e/%2e%2e/secret.txt", "/client/../package.json", "//../../secret.txt", "/secret.txt",
                "/marked.min.js/../marked.js", "/prism-core.min.js/../../package.json",
            ] {
                let page = try await get(path, "", try await server.connect())
                #expect(page.status == 404 && page.code == "not_found", "\(path): \(page.text)")
            }
        }
    }

    @Test func aPageIsSentOnceWhileItStaysTheSame() async throws {
        try await withPages { server, root in
            let connection = try await server.connect()
            let first = try await get("/client.js", "", connection)
            let tag = try #require(first.headers["etag"])
            let second = try await get("/client.js", "if-none-match: \"x\", \(tag)\r\n", connection)
            #expect(second.status == 304 && second.body.readableBytes == 0)
            #expect(second.headers["etag"] == tag)
            try Data("new".utf8).write(to: root.appendingPathComponent("Clients/JavaScript/client.js"))
            let third = try await get("/client.js", "if-none-match: \(tag)\r\n", connection)
            #expect(third.status == 200 && third.text == "new")
        }
    }

    @Test func onlyTheFolderOfTheProgramsVersionIsCachedForever() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            let page = try await get("/", "", connection)
            let folder = try #require(page.text.firstMatch(of: /v\/[0-9a-f]{12}\//)).output
            #expect(page.headers["cache-control"] == "no-cache")
            #expect(page.text.contains("href=\"manifest.webmanifest\""))
            for name in ["app.js", "client.js", "base/styles/base.css", "icons/192.png", "marked.min.js"] {
                let versioned = try await get("/\(folder)\(name)", "", connection)
                #expect(versioned.headers["cache-control"]?.contains("immutable") == true, "\(name)")
                #expect(try await get("/\(name)", "", connection).headers["cache-control"] == "no-cache", "\(name)")
                #expect(try await get("/v/000000000000/\(name)", "", connection).status == 404, "\(name)")
            }
        }
    }

    @Test func pagesAreCompressed() async throws {
        try await withPages { server, _ in
            let connection = try await server.connect()
            let packed = try await get("/client.js", "accept-encoding: deflate, gzip\r\n", connection)
            #expect(packed.headers["content-encoding"] == "gzip" && packed.headers["vary"] != nil)
            #expect(packed.body.readableBytes < Self.script.utf8.count / 10)
            // RFC 1952: what it begins with, and the size of what is in it.
            let bytes = Array(packed.body.readableBytesView)
            #expect(bytes.prefix(3) == [0x1f, 0x8b, 8])
            #expect(bytes.suffix(4).reversed().reduce(0) { $0 << 8 | Int($1) } == Self.script.utf8.count)
            // Too short to become shorter.
            let short = try await get("/css/page.css", "accept-encoding: gzip\r\n", connection)
            #expect(short.headers["content-encoding"] == nil && short.text == "a{}")
        }
    }
}
