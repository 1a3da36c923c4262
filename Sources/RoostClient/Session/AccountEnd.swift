internal import NIOCore
internal import RoostProtocol

/// Why an account has ended, according to the `reason` in a node's refusal. The refusal of a token that has merely
/// expired or been revoked has no such reason.
enum AccountEnd: String, Sendable, Decodable {
    case disabled, deleted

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
