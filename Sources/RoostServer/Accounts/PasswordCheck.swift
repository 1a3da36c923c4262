internal import NIOHTTP1
internal import RoostChat
internal import RoostModel
internal import RoostNode

/// Verifies passwords under the limits on guessing.
struct PasswordCheck: Sendable {
    let node: any NodeService
    let passwords: PasswordHasher
    let limits: CallLimits

    /// Nil for a wrong password, an unknown name and a disabled account alike, after the same work.
    /// - Throws: 403, 429, 503.
    func account(with password: String, by guesser: Guesser) async throws -> AccountRecord? {
        guard node.configuration.auth.allowsPasswords else {
            throw Problem(.forbidden, "passwords_disabled", "passwords are turned off: sign in through the application")
        }
        guard password.utf8.count <= Accounts.passwordLength.upperBound else { return nil }
        let wait = try limits.admitLogin(of: guesser)
        var account: AccountRecord?
        if let user = guesser.user { account = try await node.ask(AccountRead(user)) }
        if let wait { try await Task.sleep(for: .nanoseconds(wait)) }
        let matches: Bool
        do {
            // Unknown names share one queue, so inventing names gains no extra turns.
            matches = try await passwords.verify(
                password, against: account?.passwordHash, for: .init(guesser.address, account?.user))
        } catch is PasswordHasher.Busy {
            throw Accounts.busy
        }
        if let account, matches, !account.disabled { return account }
        if wait == nil { limits.loginFailed(of: guesser) }
        return nil
    }
}
