import Foundation
import NIOHTTP1
import Testing

@testable import RoostOperations
@testable import RoostServer

/// The OpenAPI documents in `Web/reference` describe the routes that each port has, and who may call them.
@Suite struct RouteReferenceTests {
    /// Each call as "get /path/*", with the names of its security schemes.
    private func described(in file: String) throws -> Set<String> {
        let root = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
            .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
        let data = try Data(contentsOf: root.appendingPathComponent("Web/reference/\(file)"))
        let document = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        var calls: Set<String> = []
        for (path, methods) in try #require(document["paths"] as? [String: [String: [String: Any]]]) {
            for (method, call) in methods {
                let ways = try #require((call["security"] ?? document["security"]) as? [[String: Any]])
                calls.insert("\(method) \(path.replacing(/\{\w+\}/, with: "*")) \(ways.flatMap(\.keys).sorted())")
            }
        }
        return calls
    }

    private func schemes(_ access: Route.Access) -> [String] {
        switch access {
        case .anybody, .probe, .visitor: []
        case .user, .userOrGuest, .enrolling: ["actingAs", "apiKey", "token"]
        case .apiKey: ["apiKey"]
        case .admin: ["adminToken"]
        }
    }

    private func compare(_ router: Router, besides others: [String], with file: String) throws {
        let routes = router.routes.map {
            "\($0.method.rawValue.lowercased()) \($0.path.replacing(/:\w+/, with: "*")) \(schemes($0.access))"
        }
        let (code, described) = (Set(routes + others), try described(in: file))
        #expect(code.count == routes.count + others.count, "a route is declared twice")
        for call in code.subtracting(described).sorted() { Issue.record("\(file) does not describe \(call)") }
        for call in described.subtracting(code).sorted() { Issue.record("\(file): there is no \(call)") }
    }

    @Test func everyRouteIsDescribed() async throws {
        try await TestServer.run { server in
            let services = server.services
            let routes = RouteTable(try ServerFeature.parts(with: services, and: NodeProcess.adminParts)).routes
            try compare(
                ClientAPI(routes, services, web: .program).router,
                besides: ["get /api/ws/* \(schemes(.user))", "get /openapi.json []", "get /asyncapi.json []"],
                with: "openapi.json")
            let admin = AdminAPI(routes, services, web: .program)
            try compare(admin.router, besides: ["get /openapi.json []"], with: "admin/openapi.json")
        }
    }
}
