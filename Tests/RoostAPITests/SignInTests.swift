import Crypto
import NIOConcurrencyHelpers
import RoostChat
import RoostModel
import RoostNode
import RoostProtocol
import Testing

@testable import RoostAPI
@testable import RoostConfig
@testable import RoostServerTesting

/// Accounts, keys and sessions of users whom an identity provider signs in.
@Suite struct SignInTests {
    private let shop = TestProvider()

    @Test func theAccountIsMadeAtFirstSight() async throws {
        try await shop.run { server throws in
            let ann = try await server.me(shop.token(["role": "admin"])).object
            #expect(["username", "name", "role"].map { ann[$0] as? String } == ["shop:42", "Ann", "user"])
            let again = try await server.once("GET", "/api/users?username=shop:42", shop.token(["sub": 42])).object
            #expect(again["user_id"] as? String == ann["user_id"] as? String)
            #expect(shop.node.state.withLockedValue { $0.proposals.count } == 1)
        }
    }

    @Test func firstCallsMayRaceWhileTheLeaderChanges() async throws {
        let user = try #require(UsernameRules.userID(of: "shop:42"))
        try await shop.node.ensureAccount(user, username: "shop:42", profile: UserProfile(), isGuest: false)
        shop.node.state.withLockedValue { $0.onPropose = { _ in .rejected(.unavailable) } }
        #expect(
            try await shop.node.ensureAccount(user, username: "shop:42", profile: UserProfile(), isGuest: false)
                == false)
        try await shop.run { server throws in #expect(try await server.me(shop.token(["sub": 43])).status == 503) }
    }

    @Test func noTokenBringsADeletedUserBack() async throws {
        try await shop.run { server throws in
            #expect(try await server.once("DELETE", "/api/me", shop.token()).status == 200)
            shop.pass(seconds: 5)
            for token in try [shop.token(), shop.token(["iat": TestProvider.now + 5]), shop.token(without: "iat")] {
                #expect(try await server.me(token).status == 401)
            }
        }
    }

    @Test func nobodyElseGetsTheName() async throws {
        #expect(Set(["shop:a", "shop:A", "app:a", "a"].compactMap(UsernameRules.userID(of:))).count == 4)
        try await shop.run { server throws in
            for name in ["shop:42", "shop：42", #"shop\n42"#] {
                let body = #"{"username":"\#(name)","password":"secret"}"#
                #expect(try await server.once("POST", "/api/register", nil, body).status == 400)
            }
            #expect(try await server.me(shop.token()).status == 200)
            let login = #"{"username":"shop:42","password":""}"#
            #expect(try await server.once("POST", "/api/login", nil, login).status == 401)
            #expect(try await server.once("POST", "/api/token", shop.token()).status == 403)
        }
    }

    @Test func keysRotate() async throws {
        let next = P256.Signing.PrivateKey()
        let (old, new) = try (shop.token(), shop.token(header: ["kid": "two"], by: TestProvider.signer(next)))
        try await shop.run { server throws in
            for _ in 1...3 { #expect(try await server.me(old).status == 200) }
            #expect(shop.outbound.requests.count == 1)
            shop.publish([TestProvider.jwk(shop.key, id: "one"), TestProvider.jwk(next, id: "two")])
            #expect(try await server.me(new).status == 200)
            shop.publish([TestProvider.jwk(next, id: "two")])
            shop.pass(seconds: 300)
            for _ in 1...10 { #expect(try await server.me(old).status == 401) }
            #expect(shop.outbound.requests.count == 5)
        }
    }

    @Test func knownKeysOutliveTheProvider() async throws {
        try await shop.run { server throws in
            #expect(try await server.me(shop.token()).status == 200)
            shop.publish(nil)
            shop.pass(seconds: 3_000)
            for user in 1...3 { #expect(try await server.me(shop.token(["sub": user])).status == 200) }
            #expect(try await server.me(shop.token(header: ["kid": "two"])).status == 503)
        }
    }

    @Test func loggingOutEndsTokensButNotTheAccount() async throws {
        try await shop.run { server throws in
            try await server.once("POST", "/api/logout", shop.token())
            // The same claims under another signature.
            #expect(try await server.me(shop.token()).status == 401)
            let (phone, desk) = try (shop.token(["jti": "phone"]), shop.token(["jti": "desk"]))
            #expect(try await server.once("POST", "/api/logout", phone, #"{"everywhere":true}"#).status == 200)
            #expect(try await server.me(desk).status == 401)
            shop.pass(seconds: 1)
            #expect(try await server.me(shop.token(["iat": TestProvider.now + 1])).status == 200)
        }
    }

    @Test(arguments: [true, false]) func aRevokedTokenNeverComesBack(everywhere: Bool) async throws {
        try await shop.run { server throws in
            var tokens = try [shop.token(without: "iat"), shop.token(["iat": TestProvider.now + 30])]
            for token in tokens { #expect(try await server.once("POST", "/api/logout", token).status == 200) }
            for number in 1...(everywhere ? 1 : 70) {
                let token = try shop.token(["iat": TestProvider.now + 40, "jti": number])
                try await server.once("POST", "/api/logout", token, #"{"everywhere":\#(everywhere)}"#)
                if number == 1 { tokens.append(token) }
            }
            shop.pass(seconds: 50)
            for token in tokens { #expect(try await server.me(token).status == 401) }
            #expect(try await server.me(shop.token(["iat": TestProvider.now + 50])).status == 200)
        }
    }

    @Test func aSessionIsRenewedByTheProvidersNextToken() async throws {
        try await shop.run { server throws in
            let connection = try await server.connect()
            try await connection.send(TestUpgrade.request(user: "me", protocols: "roost.v1, \(shop.token())"))
            let check = try #require(try await server.node.sessions.next().request.checkToken)
            func expiry(_ token: String) async -> Double? {
                let verdict: TokenVerdict = await withCheckedContinuation { done in
                    check(token) { done.resume(returning: $0) }
                }
                if case .holds(let token) = verdict { return token.expires } else { return nil }
            }
            #expect(try await expiry(shop.token(["exp": 1_700_009_000])) == 1_700_009_000)
            #expect(try await expiry(shop.token(["sub": "43"])) == nil)
        }
    }

    @Test func theLongestTokenWorksWhereverATokenGoes() async throws {
        func token(padding: Int) throws -> String { try shop.token(["groups": String(repeating: "g", count: padding)]) }
        let padding = try (ClientToken.maxLength - token(padding: 0).count) * 3 / 4
        let (longest, longer) = try (token(padding: padding), token(padding: padding + 3))
        try #require(longest.count > 16_380)
        try await shop.run { server throws in
            #expect(try await server.me(longest).status == 200)
            let detail = try await server.me(longer).object["detail"] as? String
            #expect(detail == "the token is too long: it may have 16384 bytes")
            let connection = try await server.connect()
            try await connection.send(TestUpgrade.request(user: "me", protocols: "roost.v1, \(longest)"))
            let check = try #require(try await server.node.sessions.next().request.checkToken)
            let verdict: TokenVerdict = await withCheckedContinuation { done in
                check(longest) { done.resume(returning: $0) }
            }
            let holds = if case .holds = verdict { true } else { false }
            #expect(holds)
        }
    }

    @Test(arguments: [
        (#"{"registration":"closed"}"#, "unauthorized"), (#"{"registration":"team"}"#, "unauthorized"),
        (#"{"passwords":false}"#, "passwords_disabled"),
    ])
    func passwordsCanBeRestricted(json: String, login: String) async throws {
        let auth = try AuthConfig(json: json)
        try await TestServer.run(node: FakeNode { $0.auth = auth }) { server in
            let body = #"{"username":"ann","password":"secret"}"#
            let ways = try await server.once("GET", "/api/auth", nil)
            #expect(ways.object["registration"] as? String == "closed")
            #expect(try await server.once("POST", "/api/register", nil, body).code == "registration_closed")
            #expect(try await server.once("POST", "/api/login", nil, body).code == login)
        }
    }

    @Test func aSecretAlwaysMeansHS256() throws {
        let keys = #""secret":"\#(TestProvider.secrets[0])","algorithms":["RS256","ES256","EdDSA"]"#
        let json = #"{"issuers":[{"name":"a","issuer":"a","audience":"a",\#(keys)}]}"#
        #expect(try AuthConfig(json: json).issuers.map(\.algorithms) == [["HS256"]])
    }

    @Test(arguments: [
        (#""audience":"a","secret":"-----BEGIN PUBLIC KEY-----MFkwEwYH""#, ".secret"),
        (#""jwks_url":"https://a/""#, ".audience"), (#""audience":"a""#, ""),
        (#""audience":"a","jwks_url":"a.example""#, ".jwks_url"),
        (#""audience":"a","jwks_url":"https://a/","algorithms":["RS256","HS256"]"#, ".algorithms"),
    ])
    func aWrongIssuerIsNamed(fields: String, key: String) throws {
        let json = #"{"issuers":[{"name":"a","issuer":"a",\#(fields)}]}"#
        let error = #expect(throws: ConfigError.self) { try AuthConfig(json: json) }
        #expect(error?.path == "auth.issuers[0]" + key)
    }
}
