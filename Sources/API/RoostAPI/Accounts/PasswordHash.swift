internal import Crypto
internal import CryptoExtras
internal import Foundation
internal import RoostModel
internal import RoostSystem

/// A password's scrypt hash (RFC 7914) as text: `scrypt$logN$r$p$salt$hash`, salt and hash in base64.
package struct PasswordHash: Sendable, Equatable {
    var logN: Int
    var r: Int
    var p: Int
    var salt: [UInt8]
    var hash: [UInt8]

    static let saltBytes = 16
    static let hashBytes = 32

    /// Takes 128 · r · 2^logN bytes of memory and, with logN 14 and r 8, about 40 ms.
    static func make(password: String, logN: Int, salt: [UInt8]) throws -> PasswordHash {
        let hash = try derive(normalised(password), logN: logN, r: 8, p: 1, salt: salt)
        return PasswordHash(logN: logN, r: 8, p: 1, salt: salt, hash: hash)
    }

    static func randomSalt() -> [UInt8] { randomBytes(saltBytes) }

    /// Compares in a time that does not depend on where the two differ.
    func matches(_ password: String) throws -> Bool {
        func isHash(of text: String) throws -> Bool {
            ConstantTime.equal(try Self.derive(text, logN: logN, r: r, p: p, salt: salt), hash)
        }
        let normal = Self.normalised(password)
        // An account that was converted from 0.x has the hash of its password as it was typed.
        return try isHash(of: normal) || !normal.utf8.elementsEqual(password.utf8) && isHash(of: password)
    }

    /// Another keyboard writes the same letters with other code points (RFC 8265, 4.2).
    private static func normalised(_ password: String) -> String { password.precomposedStringWithCanonicalMapping }

    private static func derive(_ password: String, logN: Int, r: Int, p: Int, salt: [UInt8]) throws -> [UInt8] {
        let key = try KDF.Scrypt.deriveKey(
            from: Array(password.utf8), salt: salt, outputByteCount: hashBytes, rounds: 1 << logN, blockSize: r,
            parallelism: p)
        return key.withUnsafeBytes { Array($0) }
    }
}

extension PasswordHash: LosslessStringConvertible {
    package var description: String {
        "scrypt$\(logN)$\(r)$\(p)$\(Data(salt).base64EncodedString())$\(Data(hash).base64EncodedString())"
    }

    /// Nil for malformed text, and for parameters that need more than 1 GiB.
    package init?(_ text: String) {
        let parts = text.split(separator: "$", omittingEmptySubsequences: false)
        guard parts.count == 6, parts[0] == "scrypt",
            let logN = Int(parts[1]), (1...20).contains(logN), let r = Int(parts[2]), (1...8).contains(r),
            let p = Int(parts[3]), (1...16).contains(p),
            let salt = Data(base64Encoded: String(parts[4])), let hash = Data(base64Encoded: String(parts[5])),
            !salt.isEmpty, hash.count == Self.hashBytes
        else { return nil }
        self.init(logN: logN, r: r, p: p, salt: Array(salt), hash: Array(hash))
    }
}
