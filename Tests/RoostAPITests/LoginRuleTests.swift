import Crypto
import Foundation
import NIOCore
import NIOHTTP1
import RoostHTTPServer
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostConfig
@testable import RoostServerTesting
@testable import RoostSystem

/// The rules of a login at an identity provider.
@Suite struct LoginRuleTests {
    private let shop: TestLogin
    private let issuer: AuthConfig.Issuer
    private let login: AuthConfig.Login
    private let ticket: LoginTicket

    init() throws {
        shop = try TestLogin()
        issuer = try #require(shop.auth.issuers.first)
        login = try #require(issuer.login)
        var generator = SystemRandomNumberGenerator()
        ticket = LoginTicket(issuer: "shop", returnAddress: TestLogin.page, now: 0, using: &generator)
    }

    private func metadata(_ changes: [String: Any] = [:]) throws -> ProviderMetadata {
        let usual = try #require(JSONSerialization.jsonObject(with: Data(TestLogin.document.utf8)) as? [String: Any])
        let json = try JSONSerialization.data(withJSONObject: usual.merging(changes) { $1 })
        return try ProviderMetadata(ByteBuffer(bytes: json), issuer: TestLogin.issuer)
    }

    private func token(_ claims: [String: Any], without: String = "") throws -> ProviderToken {
        let all: [String: Any] = ["aud": "chat", "nonce": ticket.nonce].merging(claims) { $1 }
        return try #require(ProviderToken(shop.signer.token(all, without: without)))
    }

    private func firstRequest(for login: AuthConfig.Login, at provider: ProviderMetadata) -> OutboundRequest {
        let exchange = TokenExchange(login: login, provider: provider, outbound: shop.outbound, timeoutMilliseconds: 1)
        return exchange.request("c", of: ticket, by: exchange.methods[0])
    }

    /// The code and the text of the failure, or "fine".
    private func outcome(_ work: () throws -> Any) throws -> String {
        do { _ = try work() } catch let failure as LoginFailure { return "\(failure.problem.code): \(failure)" }
        return "fine"
    }

    @Test func theDiscoveryDocumentIsThatOfTheIssuer() throws {
        for issuer in ["https://id.example/o/roost", "https://id.example/o/roost/"] {
            #expect(
                ProviderMetadata.address(of: issuer) == "https://id.example/o/roost/.well-known/openid-configuration")
        }
        #expect(try outcome { try metadata(["issuer": "https://id.shop.example"]) }.contains("set issuer to exactly"))
        for url in ["http://id.shop.example/", "javascript:alert(1)", "/relative"] {
            for field in ["authorization_endpoint", "token_endpoint", "jwks_uri"] {
                #expect(try outcome { try metadata([field: url]) }.contains("\(field) must be an https URL"))
            }
        }
        let page = ByteBuffer(string: "<html>")
        #expect(try outcome { try ProviderMetadata(page, issuer: "a") }.contains("not a discovery document"))
    }

    @Test func theChallengeIsTheDigestOfTheVerifier() throws {
        let provider = try metadata(["authorization_endpoint": "https://id.shop.example/authorize?p=staff"])
        let url = ticket.authorizationURL(for: login, at: provider)
        let query = QueryItems(url)
        let verifier = try #require(firstRequest(for: login, at: provider).form["code_verifier"])
        #expect(query["code_challenge"] == Base64URL.encode(Array(SHA256.hash(data: Data(verifier.utf8)))))
        #expect(verifier.count == 43 && !url.contains(verifier) && !url.contains(TestLogin.secret))
        let fields = ["p", "response_type", "code_challenge_method", "scope", "redirect_uri"].map { query[$0] }
        #expect(fields == ["staff", "code", "S256", "openid profile email", TestLogin.page])
    }

    @Test(arguments: [
        ("?code=c&state=STATE&session_state=x#_", "fine"),
        ("?code=c&state=STATE&iss=https%3A%2F%2Fid.shop.example%2F", "fine"),
        ("?code=c&state=STATE&iss=https%3A%2F%2Fother.example%2F", "wrong_return_address: the iss"),
        ("?code=c&state=other", "wrong_state"), ("?code=c", "wrong_state"),
        ("other/?code=c&state=STATE", "wrong_return_address"), ("?state=STATE", "wrong_return_address"),
        ("?error=denied&error_description=No+way&state=STATE", "login_refused: the provider says: denied: No way"),
        ("?error=denied&error_description=Call+us", "login_refused: the provider says: the login was refused"),
        ("?error=denied&state=other", "wrong_state"),
    ])
    func theReturnIsChecked(query: String, expected: String) throws {
        let url = TestLogin.page + query.replacing("STATE", with: ticket.state)
        #expect(try outcome { try ticket.code(in: url, from: issuer.issuer, metadata()) }.hasPrefix(expected))
    }

    @Test func aProviderThatPromisesItsNameMustGiveIt() throws {
        let provider = try metadata(["authorization_response_iss_parameter_supported": true])
        let url = "\(TestLogin.page)?code=c&state=\(ticket.state)"
        #expect(try outcome { try ticket.code(in: url, from: issuer.issuer, provider) }.contains("the iss"))
    }

    @Test func theClientAuthenticatesAsTheProviderAllows() throws {
        func way(_ secret: String?, _ methods: String...) throws -> [String?] {
            var login = login
            login.clientSecret = secret
            let provider = try metadata(["token_endpoint_auth_methods_supported": methods.map { "client_secret_" + $0 }]
            )
            let request = firstRequest(for: login, at: provider)
            let basic = request.headers.first(name: "authorization").flatMap {
                Data(base64Encoded: "\($0.dropFirst(6))")
            }
            let pair = basic.map { String(decoding: $0, as: UTF8.self) }
            return [pair, request.form["client_id"], request.form["client_secret"]]
        }
        #expect(try way("a~b", "post", "basic") == ["chat:a~b", nil, nil])
        #expect(try way("a+b", "basic") == ["chat:a%2Bb", nil, nil])
        #expect(try way("a+b", "post", "basic") == [nil, "chat", "a+b"])
        #expect(try way("ab", "post") == [nil, "chat", "ab"])
        #expect(try way(nil, "basic") == [nil, "chat", nil])
    }

    @Test(arguments: [
        (400, #"{"error":"invalid_grant"}"#, "code_refused"), (200, #"{"access_token":"a"}"#, "ID token"),
        (401, #"{"error":"invalid_client","error_description":"not sesame"}"#, "login.client_secret"),
        (400, #"{"error":"sesame"}"#, "answers 400"), (403, #"{"error":"invalid_code"}"#, "code_refused"),
    ])
    func aRefusedExchangeSaysWhyButQuotesNothing(status: Int, body: String, expected: String) throws {
        let said = try outcome { try TokenExchange.tokens(in: .json(status, body)) }
        #expect(said.contains(expected) && !said.contains(TestLogin.secret))
    }

    @Test func theIDTokenIsForThisLogin() throws {
        let now = TestProvider.now
        let cases: [([String: Any], String)] = [
            (["aud": ["api", "chat"], "azp": "chat"], "fine"), (["aud": "roost"], "aud or azp"),
            (["azp": "other"], "aud or azp"), (["nonce": "other"], "nonce"), (["nonce": NSNull()], "nonce"),
            (["iss": "https://id.shop.example"], "iss"), (["exp": now - 1], "clocks"), (["iat": now + 61], "clocks"),
            (["iat": now + 59], "fine"), (["sub": ""], "sub must be"),
        ]
        for (claims, expected) in cases {
            let said = try outcome { try ticket.identity(in: token(claims), by: issuer, login, now: Double(now)) }
            #expect(said.contains(expected), "\(claims)")
        }
    }

    @Test func namesComeFromTheClaims() throws {
        var google = issuer
        (google.issuer, google.userClaim) = ("https://accounts.google.com", "email")
        func identity(verified: Any) throws -> ProviderToken.Identity {
            let claims: [String: Any] = [
                "iss": "accounts.google.com", "email": "nur@shop.example", "email_verified": verified,
                "preferred_username": "نور",
            ]
            let now = Double(TestProvider.now)
            return try ticket.identity(in: token(claims, without: "name"), by: google, login, now: now)
        }
        let nur = try identity(verified: true)
        #expect(nur.username == "shop:nur@shop.example" && nur.name == "نور")
        #expect(try outcome { try identity(verified: false) }.contains("not verified"))
        #expect(try outcome { try identity(verified: "false") }.contains("not verified"))
        let parts = try token(["given_name": "Sam", "family_name": "Lee", "preferred_username": "sl"], without: "name")
        #expect(try ticket.identity(in: parts, by: issuer, login, now: Double(TestProvider.now)).name == "Sam Lee")
    }

    @Test func operatorsAreThoseWhomTheConfigurationNames() throws {
        func admitted(_ claims: [String: Any]) throws -> OperatorToken? {
            OperatorToken("shop:42", holding: try token(claims), of: issuer, now: 0)
        }
        #expect(try admitted(["groups": ["staff"], "role": "admin", "sub": "ops"]) == nil)
        #expect(try admitted(["email": "eve@shop.example"]) == nil)
        #expect(try admitted(["email": "eve@shop.example", "email_verified": true]) != nil)
        let eve = try #require(try admitted(["groups": ["staff", "ops"]]))
        #expect(eve.isValid(in: shop.auth, now: OperatorToken.lifetime - 1))
        #expect(!eve.isValid(in: shop.auth, now: OperatorToken.lifetime))
        var changed = shop.auth
        changed.issuers[0].login?.operators["groups"] = ["others"]
        #expect(!eve.isValid(in: changed, now: 0))
    }

    @Test(arguments: [
        ("https://example.org/chat/", true, false), ("https://example.org:443/chat/", true, false),
        ("https://example.org/", false, false), ("http://example.org/chat/", false, false),
        ("https://ops.example/roost/", false, true), ("http://[::1]:9001/", true, true),
        ("https://ops.example@other.example/", false, false), ("https://other.example\\@localhost/", false, false),
        ("http://localhost/?a", false, false), ("javascript:alert(1)", false, false),
    ])
    func onlyOurOwnPagesAreReturnAddresses(address: String, isChat: Bool, isDashboard: Bool) throws {
        var config = shop.signer.node.configuration
        config.nodes[0].clientURL = "https://example.org/chat"
        config.security.adminHosts = ["ops.example"]
        #expect(try (outcome { try LoginPage.chat.check(returnAddress: address, in: config) } == "fine") == isChat)
        let dashboard = try outcome { try LoginPage.dashboard.check(returnAddress: address, in: config) }
        #expect((dashboard == "fine") == isDashboard)
    }

    @Test(arguments: [
        ("https://a", #""client_id":"a""#, "login.label"), ("https://a", #""label":"A""#, "login.client_id"),
        ("https://a", #""label":"A","client_id":"a","client_secret":"""#, "login.client_secret"),
        ("https://a", #""label":"A","client_id":"a","operators":["ann"]"#, "login.operators"),
        ("https://a", #""label":"A","client_id":"a","scope":"a""#, "login.scope"),
        ("https://a", #""label":"A","client_id":"a","lifetime_seconds":5"#, "login.lifetime_seconds"),
        ("a", #""label":"A","client_id":"a""#, "issuer"),
    ])
    func aWrongLoginIsNamed(issuer: String, fields: String, key: String) {
        let json = #"{"issuers":[{"name":"a","issuer":"\#(issuer)","login":{\#(fields)}}]}"#
        let error = #expect(throws: ConfigError.self) { try AuthConfig(json: json) }
        #expect(error?.path == "auth.issuers[0]." + key)
    }
}
