internal import Crypto
internal import Foundation
internal import NIOCore
internal import RoostSystem

/// A browser's keys, and the encryption of a message for it (RFC 8291).
struct WebPushKeys {
    /// Push services must take bodies of 4,096 bytes, but Mozilla's passes only 2,744 on to Android. The header, the
    /// delimiter and the tag need 103 of them.
    static let maxPlaintext = 2_744 - 103
    private static let recordSize: UInt32 = 4_096
    private static let publicKeyBytes = 65
    private static let secretBytes = 16

    private let publicKey: P256.KeyAgreement.PublicKey
    private let secret: Data

    /// Nil unless `p256dh` is a point on the curve and `auth` has the right length.
    init?(p256dh: Data, auth: Data) {
        guard auth.count == Self.secretBytes, let key = try? P256.KeyAgreement.PublicKey(x963Representation: p256dh)
        else { return nil }
        (publicKey, secret) = (key, auth)
    }

    init?(stored: ByteBuffer) {
        let bytes = stored.readableBytesView
        self.init(p256dh: Data(bytes.prefix(Self.publicKeyBytes)), auth: Data(bytes.dropFirst(Self.publicKeyBytes)))
    }

    var stored: ByteBuffer { ByteBuffer(bytes: publicKey.x963Representation + secret) }

    /// One record of `aes128gcm` (RFC 8188). Key and salt must be new each time; only tests choose them.
    func encrypt(
        _ plaintext: ByteBuffer, key: P256.KeyAgreement.PrivateKey = .init(),
        salt: Data = Data((0..<16).map { _ in UInt8.random(in: .min ... .max) })
    ) throws -> ByteBuffer {
        let ownKey = key.publicKey.x963Representation
        let material = try key.sharedSecretFromKeyAgreement(with: publicKey).hkdfDerivedSymmetricKey(
            using: SHA256.self, salt: secret,
            sharedInfo: Data("WebPush: info\0".utf8) + publicKey.x963Representation + ownKey, outputByteCount: 32)
        func derive(_ name: String, bytes: Int) -> SymmetricKey {
            HKDF<SHA256>.deriveKey(
                inputKeyMaterial: material, salt: salt, info: Data("Content-Encoding: \(name)\0".utf8),
                outputByteCount: bytes)
        }
        let nonce = try AES.GCM.Nonce(data: derive("nonce", bytes: 12).withUnsafeBytes { Data($0) })
        let lastRecord: UInt8 = 2
        let sealed = try AES.GCM.seal(
            Array(plaintext.readableBytesView) + [lastRecord], using: derive("aes128gcm", bytes: 16), nonce: nonce)

        var body = ByteBuffer(bytes: salt)
        body.writeInteger(Self.recordSize)
        body.writeInteger(UInt8(Self.publicKeyBytes))
        for part in [ownKey, sealed.ciphertext, sealed.tag] { body.writeBytes(part) }
        return body
    }

    /// A `Topic` (RFC 8030, section 5.4). It differs for each browser, so the service can't tell who talks with whom.
    func topic(_ name: String) -> String {
        let code = HMAC<SHA256>.authenticationCode(for: Data(name.utf8), using: SymmetricKey(data: secret))
        return Base64URL.encode(Array(Data(code).prefix(24)))
    }
}
