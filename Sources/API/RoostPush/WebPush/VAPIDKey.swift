internal import Crypto
internal import Foundation
internal import JWTKit
internal import NIOCore
internal import RoostSystem

/// The key with which the cluster identifies itself to push services (RFC 8292).
struct VAPIDKey {
    private let key: P256.Signing.PrivateKey

    init() { key = P256.Signing.PrivateKey() }
    init(stored: ByteBuffer) throws { key = try .init(rawRepresentation: Data(stored.readableBytesView)) }

    var stored: ByteBuffer { ByteBuffer(bytes: key.rawRepresentation) }
    /// What browsers call `applicationServerKey`.
    var publicKey: String { Base64URL.encode(Array(key.publicKey.x963Representation)) }

    /// The value of the `Authorization` header. `expires` is in UNIX seconds.
    func authorization(for origin: String, contact: String, expires: Int) async throws -> String {
        let claims = ServiceKey.Claims(sub: contact, aud: origin, exp: expires)
        let token = try await ServiceKey.es256(ES256PrivateKey(backing: key)).sign(claims)
        return "vapid t=\(token), k=\(publicKey)"
    }
}
