import Crypto
import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostNode
import RoostOperations

@testable import RoostAPI
@testable import RoostConfig
@testable import RoostSystem

/// An identity provider with a key set, and a second issuer with a shared secret. Signs whatever it is told to.
final class TestProvider: Sendable {
    static let now = 1_700_000_000
    static let secrets = ["the new secret, of at least 32 bytes", "the old secret, of at least 32 bytes"]

    let key = P256.Signing.PrivateKey()
    /// The entries of the key set; nil while the provider is down.
    let published = NIOLockedValueBox<[String]?>(nil)
    let outbound: FakeOutbound
    let node = FakeNode {
        $0.auth.issuers = [
            .init(
                name: "shop", issuer: "https://id.shop.example/", audiences: ["roost"],
                keys: .jwks(url: "https://id.shop.example/keys"), algorithms: ["RS256", "ES256", "EdDSA"]),
            .init(name: "app", issuer: "app", audiences: ["roost"], keys: .secrets(secrets), algorithms: ["HS256"]),
        ]
    }

    init() {
        outbound = FakeOutbound { [published] _ in
            guard let keys = published.withLockedValue({ $0 }) else { throw OutboundError.timedOut }
            return OutboundResponse(
                status: 200, body: ByteBuffer(string: #"{"keys":[\#(keys.joined(separator: ","))]}"#))
        }
        publish([#"{"kty":"unheard-of"}"#, Self.jwk(key, id: "one")])
    }

    func publish(_ keys: [String]?) { published.withLockedValue { $0 = keys } }
    func pass(seconds: Int64) { node.state.withLockedValue { $0.wall += seconds * 1_000_000 } }

    static func jwk(_ key: P256.Signing.PrivateKey, id: String, use: String = "sig") -> String {
        let point = Array(key.publicKey.rawRepresentation)
        let (x, y) = (Base64URL.encode(Array(point[..<32])), Base64URL.encode(Array(point[32...])))
        return #"{"kty":"EC","crv":"P-256","kid":"\#(id)","use":"\#(use)","x":"\#(x)","y":"\#(y)"}"#
    }

    typealias Signer = (Data) throws -> Data

    static func signer(_ key: P256.Signing.PrivateKey) -> Signer { { try key.signature(for: $0).rawRepresentation } }

    static func signer(secret: String) -> Signer {
        { Data(HMAC<SHA256>.authenticationCode(for: $0, using: SymmetricKey(data: Data(secret.utf8)))) }
    }

    /// A valid token of `shop:42`, but for the changes.
    func token(
        _ claims: [String: Any] = [:], header: [String: Any] = [:], without: String = "", by signer: Signer? = nil,
        spoil: (String) -> Data = { Data($0.utf8) }
    ) throws -> String {
        func json(_ usual: [String: Any], _ changes: [String: Any]) throws -> String {
            let fields = usual.merging(changes) { $1 }.filter { $0.key != without }
            return String(
                decoding: try JSONSerialization.data(withJSONObject: fields, options: .sortedKeys), as: UTF8.self)
        }
        let head = try json(["alg": "ES256", "typ": "JWT", "kid": "one"], header)
        let usual: [String: Any] = [
            "iss": "https://id.shop.example/", "aud": "roost", "sub": "42", "name": "Ann", "iat": Self.now,
            "exp": Self.now + 3_600,
        ]
        let input = try Base64URL.encode(Array(head.utf8)) + "." + Base64URL.encode(Array(spoil(json(usual, claims))))
        return try input + "." + Base64URL.encode(Array((signer ?? Self.signer(key))(Data(input.utf8))))
    }

    func run(_ body: (TestServer) async throws -> Void) async throws {
        try await TestServer.run(node: node, outbound: outbound, body)
    }
}

extension TestServer {
    /// One call on a connection of its own: a refusal may close it.
    @discardableResult
    func once(
        _ method: String, _ path: String, _ token: String?, as user: String? = nil, _ body: String? = nil
    ) async throws -> TestResponse {
        try await connect().call(method, path, token: token, as: user, body: body)
    }

    func me(_ token: String, as user: String? = nil) async throws -> TestResponse {
        try await once("GET", "/api/me", token, as: user)
    }
}

extension AuthConfig {
    /// From the value of `auth` in a `cluster.json`. Registration is open unless that value says otherwise.
    init(json: String) throws(ConfigError) {
        let node = #"{"id":"a","host":"localhost","client_port":1,"peer_port":2,"admin_port":3,"data_dir":"a"}"#
        let file = #"{"cluster":"a","replication":1,"nodes":[\#(node)],"auth":\#(json)}"#
        self = try ConfigFile.parse(Array(file.utf8), name: "cluster.json", directory: "/nonexistent").auth
        if !json.contains(#""registration""#) { registrationNeedsTeam = false }
    }
}
