internal import Crypto
internal import Foundation
package import NIOCore
package import RoostChat
internal import RoostModel
internal import RoostSystem

/// A code as somebody has typed it: six digits from an authenticator (RFC 6238 with its defaults), or a recovery code.
package struct OneTimeCode: Sendable {
    private static let stepMicroseconds: Int64 = 30_000_000
    /// The most characters that are read of a typed code. Real codes are far shorter.
    private static let maxLength: Int = 64

    package let text: String

    /// Normalises a typed code. Accepts the digits of any script, and ignores case, spaces and hyphens.
    package init(_ typed: String) {
        let symbols = typed.prefix(Self.maxLength).filter { $0.isLetter || $0.isNumber }
        text = symbols.map { $0.wholeNumberValue.map(String.init) ?? $0.lowercased() }.joined()
    }

    /// Returns the 30-second time step for which this code is right, or nil if it is wrong. The step that contains
    /// `time` (microseconds since 1970) and its two neighbours are tried.
    package func step(with secret: ByteBuffer, at time: Int64) -> UInt64? {
        let now = UInt64(max(1, time / Self.stepMicroseconds))
        return (now - 1...now + 1).filter { ConstantTime.equal(Self.digits(of: secret, at: $0).utf8, text.utf8) }.last
    }

    /// The hash under which a recovery code is stored. Such a code has 80 random bits, so a fast hash is enough to keep
    /// it secret.
    package var hash: InviteID { InviteID(.version5(namespace: .zero, name: ConstantTime.digest(text))) }

    static func digits(of secret: ByteBuffer, at step: UInt64) -> String {
        let key = SymmetricKey(data: Array(secret.readableBytesView))
        let mac = Array(
            HMAC<Insecure.SHA1>.authenticationCode(for: withUnsafeBytes(of: step.bigEndian, Array.init), using: key))
        let number = mac[Int(mac[19] & 0xf)...].prefix(4).reduce(0) { $0 << 8 | Int($1) } & 0x7fff_ffff
        return String(String(1_000_000 + number % 1_000_000).dropFirst())
    }

    package static func makeSecret() -> ByteBuffer { ByteBuffer(bytes: randomBytes(20)) }

    package static func makeRecoveryCodes() -> [String] {
        (1...10).map { _ in (1...4).map { _ in base32(randomBytes(5)).prefix(4).lowercased() }.joined(separator: "-") }
    }

    /// Returns the URI that an authenticator app reads from a QR code. Long names are cut, or the QR code would be too
    /// dense to scan.
    package static func uri(of secret: ByteBuffer, issuer: String, username: String) -> String {
        func escaped(_ name: String) -> String {
            // Colons are replaced, because authenticators take even an escaped colon as the separator between issuer
            // and username.
            var short = name.replacing(":", with: " ").prefix(48)
            while short.utf8.count > 48 { short.removeLast() }
            return short.addingPercentEncoding(withAllowedCharacters: .alphanumerics.union(["-", ".", "_"])) ?? ""
        }
        let key = base32(Array(secret.readableBytesView))
        return "otpauth://totp/\(escaped(issuer)):\(escaped(username))?secret=\(key)&issuer=\(escaped(issuer))"
    }

    /// Encodes the bytes in base 32 (RFC 4648). Their number must be a multiple of five.
    private static func base32(_ bytes: [UInt8]) -> String {
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")
        let groups = stride(from: 0, to: bytes.count, by: 5).map {
            bytes[$0...].prefix(5).reduce(0) { $0 << 8 | Int($1) }
        }
        return String(groups.flatMap { group in (0..<8).reversed().map { alphabet[group >> (5 * $0) & 31] } })
    }
}
