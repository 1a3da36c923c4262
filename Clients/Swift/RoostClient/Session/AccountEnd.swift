internal import NIOCore
internal import RoostProtocol

/// Why a device's access has ended, according to the `reason` in a node's refusal. The refusal of a token that has
/// merely expired has no such reason.
public enum AccountEnd: String, Sendable, Decodable {
    case disabled, deleted
    /// The user has removed this device.
    case removed
    /// The token was ended in another way, as by a logout everywhere or a new password.
    case revoked

    /// Returns nil unless the frame is a `signed_out` or an `error` with a known reason.
    init?(frame: ByteBuffer) {
        guard let reason = JSONBody.raw("reason", in: frame),
            let end = try? APICoding.value(Self.self, of: reason),
            let op = JSONBody.raw("op", in: frame).map({ String(buffer: $0) }),
            op == #""signed_out""# || op == #""error""#
        else { return nil }
        self = end
    }
}
