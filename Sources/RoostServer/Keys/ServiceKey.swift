package import Foundation
internal import NIOCore
package import RoostProtocol

/// Reads private keys and signs JWTs for the push services of Apple (APNs) and Google (FCM).
package enum ServiceKey {
    package static func read(_ path: String, for setting: String) throws(ConfigError) -> [UInt8] {
        do { return try ConfigFile.read(path, atMost: 65_536) } catch {
            throw ConfigError(path: setting, reason: "\(path) \(error.reason)")
        }
    }

    /// Returns the DER bytes of the private key in a PEM text. The text's lines may have been indented, joined or
    /// escaped on their way into a secret store.
    package static func der(inPEM text: String) -> Data? {
        let parts = text.replacing(/\\+[nr]/, with: "").components(separatedBy: "-----")
        guard let begin = parts.dropLast(2).firstIndex(where: { $0.hasPrefix("BEGIN") && $0.hasSuffix("KEY") })
        else { return nil }
        return Data(base64Encoded: parts[begin + 1].filter { !$0.isWhitespace })
    }

    package static func jwt(header: JSONText, claims: JSONText, sign: (Data) throws -> Data) rethrows -> String {
        let signed = [header, claims].map { Base64URL.encode(Array($0.bytes.readableBytesView)) }.joined(separator: ".")
        return try signed + "." + Base64URL.encode(Array(sign(Data(signed.utf8))))
    }
}
