import Logging
import NIOCore
import NIOHTTP1
import Testing

@testable import RoostAPI
@testable import RoostHTTPServer
@testable import RoostServerTesting

/// What follows from the declaration of a route.
@Suite struct RouterTests {
    private let lines = LogLines()

    private struct Audited: Middleware {
        let audit = AuditLog(node: FakeNode())
        func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
            try await audit.run(request, by: "eve", next)
        }
    }

    private func router() -> Router {
        let table = RouteTable([])
        table.get("/a/:id", .admin) { _ in .bytes(ByteBuffer(string: "any")) }
        table.delete("/a/:id", .admin) { _ in .bytes(ByteBuffer(string: "deleted")) }
        table.get("/a/one", .admin, .waiting(seconds: 2)) { _ in .bytes(ByteBuffer(string: "one")) }
        table.get("/secrets", .admin, .revealing) { _ in .bytes(ByteBuffer(string: "secrets")) }
        table.get("/elsewhere", .user) { _ in .bytes(ByteBuffer(string: "user")) }
        return Router(table.routes, behind: [.admin: [Audited()]], logger: Logger(label: "test") { [lines] _ in lines })
    }

    private func head(_ method: HTTPMethod, _ uri: String) -> HTTPRequestHead {
        HTTPRequestHead(version: .http1_1, method: method, uri: uri)
    }

    @discardableResult
    private func call(_ router: Router, _ method: HTTPMethod, _ uri: String) async -> Response? {
        if case .reply(let reply) = await router.answer(HTTPCall(head: head(method, uri))) { reply } else { nil }
    }

    @Test func aLiteralComesBeforeAParameter() async {
        #expect(await call(router(), .GET, "/a/one")?.body == ByteBuffer(string: "one"))
        #expect(await call(router(), .GET, "/a/two")?.body == ByteBuffer(string: "any"))
        #expect(await call(router(), .PUT, "/a/two")?.headers["allow"] == ["GET, DELETE"])
    }

    @Test func aPortHasOnlyTheRoutesThatItGuards() async {
        #expect(await call(router(), .GET, "/elsewhere")?.status == .notFound)
    }

    @Test func onlyALongPollGetsMoreTime() {
        #expect(router().waitMilliseconds(for: head(.GET, "/a/one?wait=2")) == 2_000)
        #expect(router().waitMilliseconds(for: head(.GET, "/a/two?wait=2")) == 0)
    }

    @Test func changesAreAuditedAndRevealingReadsOnceAMinute() async {
        let router = router()
        for _ in 0..<2 {
            await call(router, .GET, "/a/two")
            await call(router, .GET, "/secrets")
            await call(router, .DELETE, "/a/two")
        }
        #expect(lines.all.map { $0["path"] } == ["/secrets", "/a/two", "/a/two"])
    }
}
