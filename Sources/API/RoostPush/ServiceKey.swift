internal import Foundation
internal import JWTKit
internal import RoostConfig

/// A private key that signs the JWTs with which a node identifies itself to a push service.
enum ServiceKey: Sendable {
    case es256(ES256PrivateKey)
    case rs256(Insecure.RSA.PrivateKey)

    /// The claims that Apple, Google and RFC 8292 ask for. Times are in seconds since 1970.
    struct Claims: JWTPayload {
        var iss: String?
        var sub: String?
        var aud: String?
        var scope: String?
        var iat: Int?
        var exp: Int?

        /// The library requires this method, but only the push service verifies these tokens.
        func verify(using algorithm: some JWTAlgorithm) {}
    }

    /// Reads the key file that a setting names.
    static func read(_ path: String, for setting: String) throws(ConfigError) -> [UInt8] {
        do { return try ConfigFile.read(path, atMost: 65_536) } catch {
            throw ConfigError(path: setting, reason: "\(path) \(error.reason)")
        }
    }

    /// - Parameter keyID: the header's `kid`.
    func sign(_ claims: Claims, keyID: String? = nil) async throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let serializer = DefaultJWTSerializer(jsonEncoder: encoder)
        let keys = JWTKeyCollection()
        switch self {
        case .es256(let key): await keys.add(ecdsa: key, serializer: serializer)
        case .rs256(let key): await keys.add(rsa: key, digestAlgorithm: .sha256, serializer: serializer)
        }
        return try await keys.sign(claims, kid: keyID.map { JWKIdentifier(string: $0) })
    }
}
