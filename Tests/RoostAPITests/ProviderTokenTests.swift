import Crypto
import Foundation
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostConfig
@testable import RoostServerTesting
@testable import RoostSystem

/// RFC 8725, "JSON Web Token Best Current Practices", section by section.
@Suite struct ProviderTokenTests {
    private let shop = TestProvider()
    private let stranger = P256.Signing.PrivateKey()

    private func expect(good: [String] = [], bad: [String], at place: SourceLocation = #_sourceLocation) async throws {
        try await shop.run { server in
            for (status, tokens) in [(200, try good + [shop.token()]), (401, bad)] {
                for (index, token) in tokens.enumerated() {
                    let answer = try await server.me(token)
                    #expect(answer.status == status, "token \(index): \(answer.text)", sourceLocation: place)
                }
            }
        }
    }

    @Test("3.1, 3.2: the configuration chooses the algorithm") func algorithms() async throws {
        let publicKey = TestProvider.signer(secret: shop.key.publicKey.pemRepresentation)
        let edwards = Curve25519.Signing.PrivateKey()
        let x = Base64URL.encode(Array(edwards.publicKey.rawRepresentation))
        shop.publish([TestProvider.jwk(shop.key, id: "one"), #"{"kty":"OKP","crv":"Ed25519","kid":"ed","x":"\#(x)"}"#])
        try await expect(
            good: [shop.token(header: ["alg": "EdDSA", "kid": "ed"], by: { try edwards.signature(for: $0) })],
            bad: [
                shop.token(header: ["alg": "none"], by: { _ in Data() }), shop.token(without: "alg"),
                shop.token(header: ["alg": "HS256"], by: publicKey), shop.token(header: ["alg": "RS256"]),
            ])
    }

    @Test("3.3, 3.4: signatures and keys are validated") func signatures() async throws {
        shop.publish([TestProvider.jwk(shop.key, id: "one"), TestProvider.jwk(stranger, id: "two", use: "enc")])
        try await expect(bad: [
            shop.token(by: TestProvider.signer(stranger)), shop.token(by: { _ in Data() }),
            shop.token(by: { _ in Data(count: 64) }), shop.token() + "=",
            shop.token(header: ["kid": "two"], by: TestProvider.signer(stranger)),
        ])
    }

    @Test("3.5: secrets are long enough") func shortSecret() throws {
        let json = #"{"issuers":[{"name":"a","issuer":"a","audience":"a","secret":"hunter2"}]}"#
        let error = #expect(throws: ConfigError.self) { try AuthConfig(json: json) }
        #expect(error?.path == "auth.issuers[0].secret")
    }

    @Test("3.7: claims are UTF-8, and can be read in one way only") func encoding() async throws {
        try await expect(bad: [
            shop.token(spoil: { $0.data(using: .utf16LittleEndian) ?? Data() }),
            shop.token(["sub": "~"], spoil: { Data($0.utf8.map { $0 == UInt8(ascii: "~") ? 0xff : $0 }) }),
            shop.token(spoil: { Data(#"{"sub":"1",\#($0.dropFirst())"#.utf8) }),
        ])
    }

    @Test("3.8: the key belongs to the issuer, and the subject is valid") func issuerAndSubject() async throws {
        let secrets = TestProvider.secrets.map { TestProvider.signer(secret: $0) }
        try await expect(
            good: secrets.map { try shop.token(["iss": "app"], header: ["alg": "HS256"], by: $0) },
            bad: [
                shop.token(["iss": "app"]), shop.token(header: ["alg": "HS256"], by: secrets[0]),
                shop.token(["iss": "https://id.shop.example"]), shop.token(["iss": "roost"]),
                shop.token(without: "iss"),
                shop.token(without: "sub"), shop.token(["sub": ""]), shop.token(["sub": "a\nb"]),
            ])
    }

    @Test("3.9: the audience is ours") func audience() async throws {
        try await expect(
            good: [shop.token(["aud": ["billing", "roost"]])],
            bad: [shop.token(without: "aud"), shop.token(["aud": "roosters"]), shop.token(["aud": [String]()])])
    }

    @Test("3.10: a token cannot say where its key is") func keysFromElsewhere() async throws {
        let jwk = try JSONSerialization.jsonObject(with: Data(TestProvider.jwk(stranger, id: "x").utf8))
        let header: [String: Any] = [
            "kid": "x", "jku": "https://evil.example/", "x5u": "https://evil.example/", "jwk": jwk,
        ]
        try await expect(
            good: [shop.token(without: "kid")],
            bad: [shop.token(header: header, by: TestProvider.signer(stranger)), shop.token(header: ["kid": "../one"])])
        #expect(Set(shop.outbound.requests.map(\.url)) == ["https://id.shop.example/keys"])
    }

    @Test("3.11, 3.12: other kinds of JWT are no access tokens") func types() async throws {
        try await expect(
            good: [shop.token(header: ["typ": "at+jwt"]), shop.token(without: "typ")],
            bad: [
                shop.token(header: ["typ": "logout+jwt"]), shop.token(["events": ["logout": 1]]),
                shop.token(header: ["crit": ["b64"]]),
            ])
    }

    /// Made by PyJWT. Neither the token nor the key has an id.
    @Test func rsa() async throws {
        let modulus = """
            xDVVjPNT8Lkf-JHQNbWhhSPNU270bXxTPBTyR_GtqcOwRXMQOnZu44dIbe_dspXZBQhqmn3CVe5NJF7kfdkA0-p3PGvyIs6-gVWr\
            cOFBz36z2fJ0Mour3A2mVaaQ28vEj0T8Ix2DhhFft8qdbLix4B031QSKZHwjgVrlxpz7n-2VSnmNLMAMHTWJAX15sJzAJuRDxqxr\
            f88ZXDVbGV8vvz9AZMSY7W61EgB7GFdQjgHD6XzTyXGptE6FuY6EXrpE2gzr7YTqYDbGNDLFfzN2yMUSoT6MvX2qhB1MD34rnQ2b\
            moUuu3BNoNeQM0CLa7twPXqe5nfISrjki5_DC_CaEQ
            """
        let token = """
            eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9.eyJpc3MiOiJodHRwczovL2lkLnNob3AuZXhhbXBsZS8iLCJhdWQiOiJyb29zdCI\
            sInN1YiI6IjQyIiwiZXhwIjoxNzAwMDAzNjAwfQ.k1Kf-EsDc_LOajhDxKKCcLhPANvLzcZ8zlDYHkiu4xnZwyy7j9H5mpVORqTT\
            VdkZUUBHfSsataLG8MWHL-hEUzAGoAAzj8-_Oed7oXi6Ej_9u1KKOPRQXQzPn-v4qj3TNFoYB7tOMIIBrIUI1IvbvEMKiBds9yUK\
            b1YG-QTlP8lNTMl3ix5TemLzPFN_VkbQ-gehIGa-MDwpKa0EmHQ4o62oLQ9ZqV3QO68l0TLZmK904Lsz06nvQPKM-xFS-G8yaplF\
            _bxGORAbn6zZNJezsp17__7Yo3oK1c9Z64oC1hDa18dCYL9PoE9G1tRZUhzrNITaLDWMxtcNY1LJXP9Z8A
            """
        shop.publish([TestProvider.jwk(shop.key, id: "one"), #"{"kty":"RSA","e":"AQAB","n":"\#(modulus)"}"#])
        try await expect(good: [token], bad: [String(token.dropLast(6)) + "AAAAAA"])
    }

    @Test func times() async throws {
        let now = TestProvider.now
        try await expect(
            good: [shop.token(without: "iat"), shop.token(["nbf": now + 30, "exp": Double(now) + 90.5])],
            bad: [
                shop.token(without: "exp"), shop.token(["exp": now]), shop.token(["exp": now * 1_000]),
                shop.token(["exp": "never"]), shop.token(["nbf": now + 61]), shop.token(["iat": now + 61]),
            ])
    }
}
