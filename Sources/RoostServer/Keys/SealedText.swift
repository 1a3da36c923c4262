internal import Crypto
internal import Foundation
internal import NIOCore
internal import RoostChat

/// Encrypts state that clients hold for the server, such as sync cursors, which would reveal when others write. Uses
/// AES-GCM with keys derived from the signing keys, and base64url.
enum SealedText {
    /// Nil if the cluster has no key yet.
    static func seal(_ bytes: [UInt8], by keys: [SigningKey]) -> String? {
        guard let key = SigningKey.signing(among: keys) ?? keys.first,
            let box = try? AES.GCM.seal(bytes, using: symmetric(key)).combined
        else { return nil }
        return Base64URL.encode(Array(box))
    }

    /// Nil if none of the keys has sealed it.
    static func open(_ text: String, by keys: [SigningKey]) -> [UInt8]? {
        guard let bytes = Base64URL.decode(text.utf8), let box = try? AES.GCM.SealedBox(combined: bytes) else {
            return nil
        }
        for key in keys {
            if let opened = try? AES.GCM.open(box, using: symmetric(key)) { return Array(opened) }
        }
        return nil
    }

    private static func symmetric(_ key: SigningKey) -> SymmetricKey {
        HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: Data(key.secret.readableBytesView)),
            info: Data("roost sealed text".utf8),
            outputByteCount: 32)
    }
}
