internal import Crypto
internal import Foundation
internal import NIOCore
package import RoostChat
internal import RoostHTTPServer
internal import RoostNode
internal import RoostSystem

/// Encrypts state that clients hold for the server, such as sync cursors, which would reveal when others write. Uses
/// AES-GCM with keys derived from the signing keys, and base64url.
package enum SealedText {
    /// Each purpose has keys of its own, so a text that was sealed for one opens for no other.
    package enum Purpose: String {
        case general = "roost sealed text"
        case chatLogin = "roost chat login"
        case dashboardLogin = "roost dashboard login"
        case operatorToken = "roost operator token"
    }

    /// Nil if the cluster has no key yet.
    package static func seal(_ bytes: [UInt8], by keys: [SigningKey], for purpose: Purpose = .general) -> String? {
        guard let key = SigningKey.signing(among: keys) ?? keys.first,
            let box = try? AES.GCM.seal(bytes, using: symmetric(key, purpose)).combined
        else { return nil }
        return Base64URL.encode(Array(box))
    }

    /// Nil if none of the keys has sealed it.
    package static func open(_ text: String, by keys: [SigningKey], for purpose: Purpose = .general) -> [UInt8]? {
        guard let bytes = Base64URL.decode(text.utf8), let box = try? AES.GCM.SealedBox(combined: bytes) else {
            return nil
        }
        for key in keys {
            if let opened = try? AES.GCM.open(box, using: symmetric(key, purpose)) { return Array(opened) }
        }
        return nil
    }

    private static func symmetric(_ key: SigningKey, _ purpose: Purpose) -> SymmetricKey {
        HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: Data(key.secret.readableBytesView)),
            info: Data(purpose.rawValue.utf8),
            outputByteCount: 32)
    }
}

extension NodeService {
    /// Seals a value's JSON.
    package func seal(_ value: some Encodable, for purpose: SealedText.Purpose) async throws -> String {
        guard let text = SealedText.seal(Array(try JSONEncoder().encode(value)), by: await signingKeys(), for: purpose)
        else { throw Problem.unavailable("the cluster has no signing key yet") }
        return text
    }

    /// Nil if the cluster has not sealed the text for this purpose.
    package func unseal<Value: Decodable>(_ text: String, for purpose: SealedText.Purpose) async -> Value? {
        guard let bytes = SealedText.open(text, by: await signingKeys(), for: purpose) else { return nil }
        return try? JSONDecoder().decode(Value.self, from: Data(bytes))
    }
}
