import Foundation
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI

/// An OpenID provider at which Roost is the client `chat`. It signs by `TestProvider`.
final class TestLogin: Sendable {
    static let issuer = "https://id.shop.example/"
    static let page = "http://localhost:8001/"
    static let secret = "sesame"
    static let document = """
        {"issuer":"\(issuer)","authorization_endpoint":"\(issuer)authorize","token_endpoint":"\(issuer)token",
         "jwks_uri":"\(issuer)keys","userinfo_endpoint":"\(issuer)user"}
        """

    let signer: TestProvider
    let auth: AuthConfig
    let outbound: FakeOutbound
    let isDown: NIOLockedValueBox<Bool>
    /// The ID token for each code that is not used yet.
    private let codes: NIOLockedValueBox<[String: String]>

    /// - Parameters:
    ///   - fields: replace the secret and the operators in `login`.
    ///   - admits: says whether a call for tokens comes from the client.
    init(
        _ fields: String? = nil, userClaim: String = "sub", userInfo: String = #"{"sub":"42"}"#,
        admits: @escaping @Sendable (OutboundRequest) -> Bool = { _ in true }
    ) throws {
        let usual = #""client_secret":"\#(Self.secret)","operators":{"groups":"ops","email":["eve@shop.example"]}"#
        auth = try AuthConfig(
            json: """
                {"issuers":[{"name":"shop","issuer":"\(Self.issuer)","user_claim":"\(userClaim)",
                 "login":{"label":"Shop","client_id":"chat",\(fields ?? usual)}}]}
                """)
        let (signer, isDown) = (TestProvider(), NIOLockedValueBox(false))
        let codes = NIOLockedValueBox<[String: String]>([:])
        (self.signer, self.isDown, self.codes) = (signer, isDown, codes)
        outbound = FakeOutbound { request in
            if isDown.withLockedValue({ $0 }) { throw OutboundError.timedOut }
            switch request.url.dropFirst(Self.issuer.count) {
            case ".well-known/openid-configuration": return .json(200, Self.document)
            case "keys": return try await signer.outbound.send(request)
            case "user": return .json(request.headers["authorization"] == ["Bearer pass"] ? 200 : 401, userInfo)
            default:
                guard admits(request) else { return .json(401, #"{"error":"invalid_client"}"#) }
                let token = codes.withLockedValue { $0.removeValue(forKey: request.form["code"] ?? "") }
                return token.map { .json(200, #"{"id_token":"\#($0)","access_token":"pass"}"#) }
                    ?? .json(400, #"{"error":"invalid_grant"}"#)
            }
        }
    }

    /// Begins a login at a node and lets `shop:42` in. Returns the body with which the page would finish it.
    func authorize(
        at server: TestServer, under prefix: String = "/api", _ claims: [String: Any] = [:],
        by forger: TestProvider.Signer? = nil
    ) async throws -> String {
        let begun = try await server.begin(under: prefix).object
        let query = QueryItems(try #require(begun["url"] as? String))
        let (state, nonce) = try (#require(query["state"]), #require(query["nonce"]))
        let token = try signer.token(["aud": "chat", "nonce": nonce].merging(claims) { $1 }, by: forger)
        codes.withLockedValue { $0["for-\(nonce)"] = token }
        let ticket = try #require(begun["ticket"] as? String)
        return #"{"ticket":"\#(ticket)","url":"\#(Self.page)?state=\#(state)&code=for-\#(nonce)"}"#
    }

    func run(_ body: (TestServer) async throws -> Void) async throws {
        try await TestServer.run(node: FakeNode { $0.auth = auth }, outbound: outbound, body)
    }
}

extension TestServer {
    /// - Parameter prefix: `/api` for the chat, `/admin` for the dashboard.
    func begin(under prefix: String = "/api", at page: String = TestLogin.page) async throws -> TestResponse {
        try await post("\(prefix)/login/begin", #"{"issuer":"shop","redirect_uri":"\#(page)"}"#)
    }

    func finish(_ body: String, under prefix: String = "/api") async throws -> TestResponse {
        try await post("\(prefix)/login/finish", body)
    }

    private func post(_ path: String, _ body: String) async throws -> TestResponse {
        let connection = try await path.hasPrefix("/admin") ? connectAdmin() : connect()
        return try await connection.call("POST", path, body: body)
    }
}

extension OutboundRequest {
    var form: QueryItems { QueryItems("?" + String(buffer: body ?? ByteBuffer())) }
}

extension OutboundResponse {
    static func json(_ status: Int, _ text: String) -> OutboundResponse {
        OutboundResponse(status: status, body: ByteBuffer(string: text))
    }
}
