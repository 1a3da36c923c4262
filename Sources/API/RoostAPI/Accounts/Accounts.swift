internal import NIOHTTP1
package import RoostChat
package import RoostHTTPServer
package import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Makes accounts, and sets their passwords and verifies them under the limits on guessing.
package struct Accounts: Sendable {
    /// Bytes of UTF-8.
    /// The allowed length of a password, in bytes. 1,024 characters of any script fit.
    static let passwordLength = 1...4_096
    /// The minimum length for admins and for accounts that operators create, where more is at stake.
    static let minOperatorPassword = 8

    let node: any NodeService
    package let passwords: PasswordHasher
    let limits: CallLimits
    let audit: AccountAudit

    /// - Parameters:
    ///   - address: who asks for it.
    ///   - byOperator: made at the admin port.
    ///   - invite: is used up once nothing else stands in the way. The account joins its groups.
    /// - Throws: 400, 409 where the name is taken, 503.
    package func create(
        username: String, password: String, role: AccountRole, isGuest: Bool, from address: ClientAddress,
        byOperator: Bool = false, invite: SignUpInvite? = nil, isBot: Bool = false
    ) async throws -> AccountRecord {
        guard let folded = UsernameRules.fold(username) else {
            throw Problem.invalid(
                "username must be 1 to \(UsernameRules.maxLength) characters, at most \(UsernameRules.maxBytes) bytes: "
                    + "visible letters and digits of one script, ASCII punctuation except ':', "
                    + "single spaces or the script's own separators in between; not a UUID. "
                    + "A right-to-left name must begin with a letter, and end with a letter or digit"
            )
        }
        try require(password, of: invite?.grant == .admin ? .admin : role, byOperator: byOperator)
        let user = UserID(foldedUsername: folded)
        // Asked first so that a taken name costs no password hash.
        guard try await node.ask(AccountRead(user)) == nil else { throw Self.taken }
        var account = AccountRecord(
            user: user, username: UsernameRules.shown(username),
            passwordHash: try await passwords.hash(password, for: .init(address, user)), role: role,
            profile: UserProfile(isBot: isBot), createdAt: node.wall())
        if !byOperator { account.security.isSelfRegistered = await node.isUpgraded() }
        guard let stored = try await node.createAccount(account, isGuest: isGuest, invite: invite) else {
            throw Self.taken
        }
        return stored
    }

    /// - Throws: 400 that says what a password must have.
    package func require(_ password: String, of role: AccountRole, byOperator: Bool = false) throws(Problem) {
        guard Self.passwordLength.contains(password.utf8.count) else {
            throw .invalid("password must be 1 to \(Self.passwordLength.upperBound) bytes")
        }
        let shortest = node.configuration.limits.passwordMin
        guard password.count >= shortest else {
            throw .invalid("password must have at least \(shortest) characters")
        }
        guard password.count >= Self.minOperatorPassword || !byOperator && role == .user else {
            throw .invalid(
                "the password of an admin, or of an account that an operator creates, must have at least "
                    + "\(Self.minOperatorPassword) characters")
        }
    }

    /// Nil for a wrong password, an unknown name and a disabled account alike, after the same work.
    /// - Throws: 403, 429, 503.
    package func account(with password: String, by guesser: Guesser, failure: AccountAudit.Event = .loginFailed)
        async throws -> AccountRecord?
    {
        try requirePasswords()
        guard password.utf8.count <= Self.passwordLength.upperBound else { return nil }
        let wait = try limits.admitLogin(of: guesser)
        var account: AccountRecord?
        if let user = guesser.user { account = try await node.ask(AccountRead(user)) }
        if let wait { try await Task.sleep(for: .nanoseconds(wait)) }
        // Unknown names share one queue, so inventing names gains no extra turns.
        let matches = try await passwords.verify(
            password, against: account?.passwordHash, for: .init(guesser.address, account?.user))
        if let account, matches, !account.disabled { return account }
        audit.record(failure, of: account, from: guesser.address)
        if wait == nil { limits.loginFailed(of: guesser) }
        return nil
    }

    package func requirePasswords() throws(Problem) {
        guard node.configuration.auth.allowsPasswords else {
            throw Problem(.forbidden, "passwords_disabled", "passwords are turned off: sign in through the application")
        }
    }

    /// A password would be a way in that the user's identity provider cannot close.
    package func requirePasswords(for username: String) throws(Problem) {
        if AccountRecord.isExternal(username) { throw .invalid("a user named issuer:subject cannot have a password") }
    }

    /// Sets a password without asking for the old one, which ends all of the user's tokens.
    package func resetPassword(of account: AccountRecord, _ request: Request) async throws -> Response {
        let password: String = try request.json().required("password")
        try requirePasswords(for: account.username)
        try require(password, of: account.role, byOperator: request.key == nil)
        let hash = try await passwords.hash(password, for: .init(request.address, account.user))
        try await node.apply(ChangeAccountCommand(account.user, .passwordHash(hash)))
        return .object { $0.field("status", "updated") }
    }

    private static let taken = Problem(.conflict, "username_taken", "the username is taken")
}
