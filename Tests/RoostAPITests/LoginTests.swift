import Crypto
import NIOConcurrencyHelpers
import RoostChat
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostServerTesting

/// Logins at an identity provider, through the routes of both ports.
@Suite struct LoginTests {
    private let shop: TestLogin

    init() throws { shop = try TestLogin() }

    @Test func aLoginEndsAtAnotherNodeInATokenThatIsNotRenewed() async throws {
        var body = ""
        try await shop.run { server throws in
            let ways = try await server.once("GET", "/api/auth", nil).text
            #expect(ways.contains(#""login":{"label":"Shop"}"#))
            body = try await shop.authorize(at: server)
        }
        try await shop.run { server throws in
            let token = try #require(try await server.finish(body).object["access_token"] as? String)
            let ann = try await server.me(token).object
            #expect(["username", "name", "role"].map { ann[$0] as? String } == ["shop:42", "Ann", "user"])
            #expect(try await server.once("POST", "/api/token", token).status == 403)
            #expect(try await server.finish(body).code == "code_refused")
            try await server.once("POST", "/api/logout", token, #"{"everywhere":true}"#)
            #expect(try await server.me(token).status == 401)
            let next = try await server.finish(shop.authorize(at: server)).object["access_token"] as? String
            #expect(try await server.me(#require(next)).status == 200)
            // The issuer has no audience, so its own tokens are worth nothing here.
            #expect(try await server.me(shop.signer.token(["aud": "chat", "sub": "43"])).status == 401)
        }
    }

    @Test func whatIsWrongMakesNoAccount() async throws {
        try await shop.run { server throws in
            #expect(try await server.begin(at: "https://other.example/").code == "wrong_return_address")
            let forged = try await shop.authorize(at: server, by: TestProvider.signer(P256.Signing.PrivateKey()))
            #expect(try await server.finish(forged).code == "invalid_id_token")
            #expect(try await server.finish(shop.authorize(at: server, under: "/admin")).code == "login_expired")
            let late = try await shop.authorize(at: server)
            server.node.state.withLockedValue { $0.wall += LoginTicket.lifetime * 1_000_000 }
            #expect(try await server.finish(late).code == "login_expired")
            #expect(server.node.state.withLockedValue { $0.accounts.isEmpty })
        }
    }

    @Test func aDisabledAccountStaysOut() async throws {
        try await shop.run { server throws in
            let user = try await server.user("shop:42").id
            server.node.state.withLockedValue { $0.accounts[user]?.disabled = true }
            #expect(try await server.finish(shop.authorize(at: server)).code == "account_disabled")
        }
    }

    @Test func aProviderThatIsDownIsNamedAndNotFlooded() async throws {
        try await shop.run { server throws in
            let body = try await shop.authorize(at: server)
            shop.isDown.withLockedValue { $0 = true }
            #expect(try await server.finish(body).code == "provider_unreachable")
            server.node.state.withLockedValue { $0.wall += 1_000_000 }
            for _ in 1...5 { #expect(try await server.begin().code == "provider_unreachable") }
            #expect(shop.outbound.requests.count == 3)
            shop.isDown.withLockedValue { $0 = false }
            server.node.state.withLockedValue { $0.wall += 1_000_000 }
            #expect(try await server.finish(body).status == 200)
        }
    }

    @Test func onlyOperatorsOpenTheAdminPort() async throws {
        try await shop.run { server throws in
            func status(_ token: String) async throws -> Int {
                try await server.connectAdmin().call("GET", "/admin/keys", token: token).status
            }
            let ann = try await server.finish(shop.authorize(at: server, under: "/admin"), under: "/admin")
            #expect(ann.code == "not_operator")
            let eve = try await shop.authorize(at: server, under: "/admin", ["groups": ["ops"]])
            let token = try #require(try await server.finish(eve, under: "/admin").object["access_token"] as? String)
            #expect(try await status(token) == 200)
            #expect(try await server.me(token).status == 401)
            let ofChat = try await server.finish(shop.authorize(at: server, ["groups": ["ops"]])).object["access_token"]
            #expect(try await status(#require(ofChat as? String)) == 401)
            server.node.state.withLockedValue { $0.wall += OperatorToken.lifetime * 1_000_000 }
            #expect(try await status(token) == 401)
        }
    }

    @Test func theDoctorAsksForTheDocumentAndTheKeys() async {
        let config = FakeNode { $0.auth = shop.auth }.configuration
        func finding() async -> String {
            let checks = await LoginCheck.run(config, by: shop.outbound)
            return checks.map { ($0.remedy == nil ? "ok " : "fail ") + $0.finding }.joined()
        }
        #expect(await finding().hasPrefix("ok shop: the provider answers. It must allow http://"))
        shop.signer.publish([])
        #expect(await finding().hasPrefix("fail shop: the provider has no key"))
        shop.isDown.withLockedValue { $0 = true }
        #expect(await finding().hasPrefix("fail shop: the provider cannot be reached"))
    }
}
