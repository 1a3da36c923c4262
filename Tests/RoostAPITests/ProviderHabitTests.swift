import Foundation
import NIOConcurrencyHelpers
import NIOHTTP1
import RoostChat
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostServerTesting

/// Logins at providers that differ as real ones do.
@Suite struct ProviderHabitTests {
    private func finish(_ shop: TestLogin, under prefix: String = "/api", _ claims: [String: Any] = [:]) async throws
        -> TestResponse
    {
        var response: TestResponse?
        try await shop.run { server throws in
            response = try await server.finish(shop.authorize(at: server, under: prefix, claims), under: prefix)
        }
        return try #require(response)
    }

    @Test(arguments: ["chat:a%2B%2F%3D", "chat:a+/=", nil])
    func aSecretWorksInWhicheverWayTheClientIsRegistered(basic: String?) async throws {
        let shop = try TestLogin(#""client_secret":"a+/=""#) { request in
            guard let basic else { return request.form["client_secret"] == "a+/=" }
            return request.headers["authorization"] == ["Basic " + Data(basic.utf8).base64EncodedString()]
        }
        try await shop.run { server throws in
            #expect(try await server.finish(shop.authorize(at: server)).status == 200)
            let calls = shop.outbound.requests.count
            #expect(try await server.finish(shop.authorize(at: server)).status == 200)
            #expect(shop.outbound.requests.count == calls + 1)
        }
    }

    @Test func aWrongSecretIsNamedByTheLoginAndByTheDoctor() async throws {
        let shop = try TestLogin { _ in false }
        #expect(try await finish(shop).text.contains("login.client_secret"))
        let checks = await LoginCheck.run(FakeNode { $0.auth = shop.auth }.configuration, by: shop.outbound)
        #expect(checks.first?.remedy != nil && checks.first?.finding.contains("login.client_secret") == true)
    }

    @Test func claimsMayBeOnlyAtUserInfo() async throws {
        let info = #"{"sub":"42","email":"nur@shop.example","email_verified":true,"name":"نور","groups":["ops"]}"#
        let shop = try TestLogin(userClaim: "email", userInfo: info)
        try await shop.run { server throws in
            let answer = try await server.finish(shop.authorize(at: server, ["name": NSNull()]))
            let me = try await server.me(#require(answer.object["access_token"] as? String)).object
            #expect(["username", "name"].map { me[$0] as? String } == ["shop:nur@shop.example", "نور"])
        }
        #expect(try await finish(shop, under: "/admin").status == 200)
    }

    @Test func userInfoCountsOnlyForTheSamePersonAndAddress() async throws {
        let stranger = try TestLogin(userInfo: #"{"sub":"43","groups":["ops"]}"#)
        #expect(try await finish(stranger, under: "/admin").code == "not_operator")
        let other = try TestLogin(userInfo: #"{"sub":"42","email":"ann@shop.example","email_verified":true}"#)
        #expect(try await finish(other, under: "/admin", ["email": "eve@shop.example"]).code == "not_operator")
        let unverified = try TestLogin(
            userClaim: "email", userInfo: #"{"sub":"42","email":"eve@shop.example","email_verified":false}"#)
        #expect(try await finish(unverified).code == "invalid_id_token")
    }

    @Test func rolesMayBeNestedOrBoolean() async throws {
        let shop = try TestLogin(
            #""operators":{"realm_access.roles":"ops","resource_access.chat.example.roles":"ops","admin":true}"#)
        let cases: [([String: Any], Int)] = [
            (["realm_access": ["roles": ["staff", "ops"]]], 200), (["realm_access": ["roles": ["staff"]]], 403),
            (["resource_access": ["chat.example": ["roles": ["ops"]]]], 200), (["admin": true], 200),
            (["admin": false, "roles": ["ops"]], 403),
        ]
        for (claims, status) in cases {
            #expect(try await finish(shop, under: "/admin", claims).status == status, "\(claims)")
        }
    }

    @Test func manyGroupsSignInOrGetAHint() async throws {
        let shop = try TestLogin()
        let groups = (0..<300).map { "/company/departments/engineering/teams/platform/squad-\($0)" } + ["ops"]
        #expect(try await finish(shop, under: "/admin", ["groups": groups]).status == 200)
        let pointer = try await finish(shop, under: "/admin", ["_claim_names": ["groups": "src1"]])
        #expect(pointer.code == "not_operator" && pointer.text.contains("too many groups"))
    }

    @Test func aSignInHasItsOwnLifetime() async throws {
        let shop = try TestLogin(#""lifetime_seconds":600"#)
        try await shop.run { server throws in
            let answer = try await server.finish(shop.authorize(at: server)).object
            let token = try #require(answer["access_token"] as? String)
            #expect(try await server.me(token).status == 200 && answer["expires_in"] as? Int == 600)
            server.node.state.withLockedValue { $0.wall += 600_000_000 }
            #expect(try await server.me(token).status == 401)
        }
    }

    @Test func theProviderCanBeToldToAskWhoIsThere() async throws {
        try await TestLogin().run { server throws in
            func begin(_ prompt: String) async throws -> TestResponse {
                let body = #"{"issuer":"shop","redirect_uri":"\#(TestLogin.page)","prompt":"\#(prompt)"}"#
                return try await server.once("POST", "/api/login/begin", nil, body)
            }
            #expect(try await begin("login").text.contains("&prompt=login"))
            #expect(try await begin("none").text.contains("&prompt=none"))
            #expect(try await begin("consent").status == 400)
            #expect(try await !server.begin().text.contains("prompt"))
        }
    }

    @Test(arguments: [("hash", 403), ("", 200)])
    func withoutPasswordsOnlyAccountsThatHaveNoneRenewTheirTokens(hash: String, status: Int) async throws {
        try await TestServer.run(node: FakeNode { $0.auth.allowsPasswords = false }) { server throws in
            let ann = try await server.user("ann")
            server.node.state.withLockedValue { $0.accounts[ann.id]?.passwordHash = hash }
            #expect(try await server.once("POST", "/api/token", ann.token).status == status)
        }
    }
}
