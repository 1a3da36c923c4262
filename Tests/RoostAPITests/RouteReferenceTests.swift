import Foundation
import NIOHTTP1
import RoostModel
import Testing

@testable import RoostAPI
@testable import RoostOperations
@testable import RoostServerTesting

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
        case .observer, .admin: ["adminToken"]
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

    /// A browser shares its cache among the people who use it, so no answer to a route may be stored by default.
    @Test func noRouteLetsItsResponseBeCached() async throws {
        try await TestServer.run { server in
            let services = server.services
            let routes = RouteTable(try ServerFeature.parts(with: services)).routes
            let token = try await server.user("ann", role: .admin).token
            let ports = [
                (ClientAPI(routes, services, web: .program).router, server.connect),
                (AdminAPI(routes, services, web: .program, ownToken: nil).router, server.connectAdmin),
            ]
            for (router, connect) in ports {
                let calls = router.routes.map { ($0.method.rawValue, $0.path.replacing(/:\w+/, with: "1")) }
                // Signing out comes last, because it ends the token.
                let ordered =
                    calls.filter { $0.1 != "/api/logout" } + [("GET", "/api/nothing"), ("POST", "/api/logout")]
                for (method, path) in ordered {
                    for given in [nil, token] {
                        let response = try await connect().call(method, path, token: given)
                        #expect(response.headers["cache-control"] == "no-store", "\(method) \(path)")
                    }
                }
                for page in ["/", "/openapi.json"] {
                    #expect(try await connect().call("GET", page).headers["cache-control"] != nil, "\(page)")
                }
            }
        }
    }

    @Test func everyRouteIsDescribed() async throws {
        try await TestServer.run { server in
            let services = server.services
            let routes = RouteTable(try ServerFeature.parts(with: services)).routes
            try compare(
                ClientAPI(routes, services, web: .program).router,
                besides: ["get /api/ws/* \(schemes(.user))", "get /openapi.json []", "get /asyncapi.json []"],
                with: "openapi.json")
            let admin = AdminAPI(routes, services, web: .program, ownToken: nil)
            try compare(admin.router, besides: ["get /openapi.json []"], with: "admin/openapi.json")
        }
    }
}
