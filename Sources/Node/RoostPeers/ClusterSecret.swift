internal import Crypto
internal import Foundation
internal import RoostCore
package import RoostSystem

/// A secret shared by all nodes. Both ends of a peer connection prove that they know it, without sending it.
package struct ClusterSecret: SecretProver {
    /// Fewer bytes could be guessed.
    package static let minimumBytes = 16
    private let key: SymmetricKey

    /// - Parameter text: of the file; white space around it does not count. Nil if it is too short.
    package init?(_ text: String) {
        let text = text.trimmingCharacters(in: .whitespacesAndNewlines)
        guard text.utf8.count >= Self.minimumBytes else { return nil }
        key = SymmetricKey(data: SHA256.hash(data: Data(text.utf8)))
    }

    func proof(by label: String, _ parts: [[UInt8]]) -> [UInt8] {
        var mac = HMAC<SHA256>(key: key)
        mac.update(data: Data(label.utf8))
        for part in parts {
            mac.update(data: withUnsafeBytes(of: UInt32(part.count).bigEndian) { Data($0) })
            mac.update(data: Data(part))
        }
        return Array(mac.finalize())
    }

    /// Starts an exchange with a fresh random challenge.
    func exchange(dials: Bool) -> SecretExchange {
        SecretExchange(self, challenge: randomBytes(HandshakeCodec.secretBytes), dials: dials)
    }
}

extension ClusterSecret {
    /// Nil if no path is configured.
    package static func load(_ path: String?) throws(NodeRunError) -> ClusterSecret? {
        guard let path else { return nil }
        guard let data = FileManager.default.contents(atPath: path), data.count <= 65_536 else {
            throw NodeRunError(.configuration, "security.cluster_secret_file: \(path) can't be read")
        }
        guard let secret = ClusterSecret(String(decoding: data, as: UTF8.self)) else {
            throw NodeRunError(
                .configuration, "security.cluster_secret_file: \(path) contains fewer than \(minimumBytes) bytes")
        }
        return secret
    }
}
