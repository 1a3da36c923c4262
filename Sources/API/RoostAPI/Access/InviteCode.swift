internal import Crypto
internal import NIOCore
package import RoostChat
package import RoostCore
package import RoostHTTPServer
package import RoostModel
internal import RoostProtocol
internal import RoostSystem

/// The secret code in an invite link. A code for a conversation consists of 128 random bits and the conversation's id,
/// which says which partition stores the invite. A code to sign up has only the random bits, and one more byte if it
/// makes its user a guest or an admin.
package struct InviteCode: Sendable, Equatable {
    static let secretBytes = 16

    package let text: String
    package let conversation: ConversationID?
    package let id: InviteID
    /// Whether the code makes its user a guest or an admin. The code itself shows this, even after the stored invite
    /// has been deleted.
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

    init(bytes: [UInt8]) {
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
    /// Parses an invite's code and passes it to `use`, under the rate limits for guessing passwords. A code that was
    /// once valid does not count as a wrong guess.
    /// - Parameter user: the signed-in user, if any. Their guesses are counted separately, so that others at the same
    ///   IP address cannot lock them out.
    /// - Throws: 404 for a malformed code, 429 after too many wrong codes, and whatever `use` throws.
    package func trying<Answer>(
        code text: some StringProtocol, by user: UserID?, from address: ClientAddress,
        _ use: (InviteCode) async throws -> Answer
    ) async throws -> Answer {
        try await guessing("invite codes", by: user, from: address, wrongIf: Problem(.unknownInvite)) {
            guard let code = InviteCode(text) else { throw Problem(.unknownInvite) }
            return try await use(code)
        }
    }

    /// Runs `guess` under the rate limits for guessing passwords. The attempt counts as a wrong guess if it throws
    /// `wrong`.
    /// - Parameter secrets: the words for the guessed things in the rate limit's error message, such as "invite codes".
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

    /// The invite code in the body of a registration or a single sign-on, if there is one.
    package var offeredInvite: InviteCode? {
        let text: String? = try? json().optional("invite")
        return text.flatMap { InviteCode($0) }
    }

    /// The request's path with any invite code replaced by `:code`, because logs must not contain that secret.
    var loggedPath: String {
        guard !code.isEmpty else { return String(path) }
        return path.split(separator: "/").map { "/" + ($0 == code ? ":code" : $0) }.joined()
    }
}
