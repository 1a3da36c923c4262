internal import NIOCore

/// Knows the cluster's secret, and makes proofs of that.
package protocol SecretProver: Sendable {
    /// A MAC under the secret, of a text and of the parts with their lengths: `HandshakeCodec.secretBytes` of them.
    func proof(by label: String, _ parts: [[UInt8]]) -> [UInt8]
}

/// One connection's exchange of proofs. Each is a MAC of both hellos and both challenges, so it cannot be replayed on
/// another connection.
package struct SecretExchange: Sendable {
    private let secret: any SecretProver
    private let dials: Bool
    package let challenge: [UInt8]
    /// The hello or refusal that each end sent.
    package var ownWord: HandshakeFrame?
    package var theirWord: HandshakeFrame?
    package var theirChallenge: [UInt8]?

    /// - Parameters:
    ///   - challenge: `HandshakeCodec.secretBytes` that nobody could foresee.
    ///   - dials: this end does.
    package init(_ secret: any SecretProver, challenge: [UInt8], dials: Bool) {
        (self.secret, self.challenge, self.dials) = (secret, challenge, dials)
    }

    /// Nil before the other end's challenge.
    package var proof: [UInt8]? { proof(dials: dials) }

    package func accepts(_ bytes: [UInt8]) -> Bool {
        guard let expected = proof(dials: !dials) else { return false }
        return ConstantTime.equal(expected, bytes)
    }

    private func proof(dials side: Bool) -> [UInt8]? {
        guard let theirChallenge else { return nil }
        let own = [Self.bytes(ownWord), challenge]
        let theirs = [Self.bytes(theirWord), theirChallenge]
        return secret.proof(
            by: side ? "roost peer that dialled" : "roost peer that was dialled", dials ? own + theirs : theirs + own)
    }

    /// Encodes a hello the same way for both ends.
    private static func bytes(_ word: HandshakeFrame?) -> [UInt8] {
        var buffer = ByteBuffer()
        switch word {
        case .accept(let hello): HandshakeCodec.encode(.hello(hello), into: &buffer)
        case .some(let frame): HandshakeCodec.encode(frame, into: &buffer)
        case nil: break
        }
        return Array(buffer.readableBytesView)
    }
}
