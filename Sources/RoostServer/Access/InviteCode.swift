internal import Crypto
internal import NIOCore
package import RoostChat
package import RoostCore
package import RoostModel
internal import RoostProtocol

/// The secret in an invite link: the conversation's id, which says whom to ask, and 128 random bits. A code to sign up
/// has only the random bits, and one more byte if it grants something.
package struct InviteCode: Sendable, Equatable {
    private static let secretBytes = 16

    package let text: String
    package let conversation: ConversationID?
    package let id: InviteID
    /// Whether it was made for a guest or an admin. That is known even after the invite is forgotten.
    let hasGrant: Bool

    package init(granting grant: Invite.Grant?) {
        self.init(bytes: randomBytes(Self.secretBytes) + (grant.map { [$0.rawValue] } ?? []))
    }

    package init(to conversation: ConversationID?) {
        self.init(bytes: (conversation?.uuid.bytes ?? []) + randomBytes(Self.secretBytes))
    }

    package init?(_ text: some StringProtocol) {
        guard let bytes = Base64URL.decode(text.utf8.prefix(64)),
            [0, 1, 16].contains(bytes.count - Self.secretBytes)
        else { return nil }
        self.init(bytes: Array(bytes))
    }

    private init(bytes: [UInt8]) {
        func uuid(_ bytes: some Sequence<UInt8>) -> UUID128 {
            var buffer = ByteBuffer(bytes: bytes)
            return (try? buffer.readUUID()) ?? .zero
        }
        text = Base64URL.encode(bytes)
        hasGrant = bytes.count == Self.secretBytes + 1
        conversation = bytes.count == 16 + Self.secretBytes ? ConversationID(uuid(bytes)) : nil
        id = InviteID(uuid(SHA256.hash(data: bytes)))
    }
}

extension Services {
    /// Runs `use` on a code under the limits on guessing passwords. A code that was once right is no guess.
    /// - Parameter user: who is signed in, so that others at their address cannot lock them out.
    /// - Throws: 404, 429, and what `use` throws.
    package func trying<Answer>(
        code text: some StringProtocol, by user: UserID?, from address: ClientAddress,
        _ use: (InviteCode) async throws -> Answer
    ) async throws -> Answer {
        try await guessing("invite codes", by: user, from: address, wrongIf: Problem(.unknownInvite)) {
            guard let code = InviteCode(text) else { throw Problem(.unknownInvite) }
            return try await use(code)
        }
    }

    /// Runs `guess` under the limits on guessing passwords. It counts as a wrong guess if it throws `wrong`.
    /// - Parameter secrets: what a refusal calls the things that are guessed.
    package func guessing<Answer>(
        _ secrets: String, by user: UserID?, from address: ClientAddress, wrongIf wrong: Problem,
        _ guess: () async throws -> Answer
    ) async throws -> Answer {
        let guesser = Guesser(user: .everybody, address: address, token: user?.uuid)
        let wait = try limits.admitGuess(of: guesser, at: secrets)
        if let wait { try await Task.sleep(for: .nanoseconds(wait)) }
        do {
            return try await guess()
        } catch let problem as Problem where problem == wrong && wait == nil {
            limits.loginFailed(of: guesser)
            throw problem
        }
    }
}

extension Request {
    package var code: Substring { parameters["code"] ?? "" }

    /// The code in the body of a registration or a sign-on.
    package var offeredInvite: InviteCode? {
        let text: String? = try? json().optional("invite")
        return text.flatMap { InviteCode($0) }
    }

    /// The path for a log, which must not hold an invite's code.
    var loggedPath: String {
        guard !code.isEmpty else { return String(path) }
        return path.split(separator: "/").map { "/" + ($0 == code ? ":code" : $0) }.joined()
    }
}
