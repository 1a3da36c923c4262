internal import Foundation
internal import JWTKit

/// A key of an identity provider, bound to one algorithm: a token cannot choose how it is used (RFC 8725, section 3.1).
package struct ProviderKey: Sendable {
    static let publicAlgorithms = [
        "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA",
    ]
    static let secretAlgorithm = "HS256"
    /// Of one key set; a token without `kid` is tried against all of them.
    private static let maxKeys = 32

    let id: String?
    private let algorithm: any JWTAlgorithm

    func verifies(_ token: ProviderToken) -> Bool {
        guard token.algorithm == algorithm.name, id == nil || token.keyID == nil || id == token.keyID else {
            return false
        }
        return (try? algorithm.verify(token.signature, signs: token.signed)) ?? false
    }

    static func keys(secrets: [String]) async throws -> [ProviderKey] {
        var keys: [ProviderKey] = []
        for secret in secrets {
            let collection = await JWTKeyCollection().add(hmac: HMACKey(from: secret), digestAlgorithm: .sha256)
            keys.append(ProviderKey(id: nil, algorithm: try await collection.getKey()))
        }
        return keys
    }

    /// The keys of a JWK Set (RFC 7517) that fit one of the algorithms. Providers also list keys for encryption, and
    /// kinds that are unknown here: those are skipped.
    static func keys(set json: Data, algorithms: [String]) async throws -> [ProviderKey] {
        var keys: [ProviderKey] = []
        for listed in try JSONDecoder().decode(KeySet.self, from: json).keys.compactMap(\.key).prefix(maxKeys) {
            for name in algorithms where listed.algorithm?.rawValue ?? name == name {
                var key = listed
                key.algorithm = JWK.Algorithm(rawValue: name)
                // The library insists on an id.
                key.keyIdentifier = JWKIdentifier(string: name)
                guard let algorithm = try? await JWTKeyCollection().add(jwk: key).getKey() else { continue }
                keys.append(ProviderKey(id: listed.keyIdentifier?.string, algorithm: algorithm))
            }
        }
        return keys
    }

    private struct KeySet: Decodable {
        var keys: [Entry]
    }

    private struct Entry: Decodable {
        var key: JWK?

        private enum Keys: CodingKey { case use }
        init(from decoder: any Decoder) {
            let use = try? decoder.container(keyedBy: Keys.self).decode(String.self, forKey: .use)
            if use ?? "sig" == "sig" { key = try? JWK(from: decoder) }
        }
    }
}
