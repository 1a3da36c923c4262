internal import NIOConcurrencyHelpers
package import RoostChat
package import RoostHTTPServer
package import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Caches for under a second whether an account is disabled and which tokens are revoked, because a valid signature
/// says neither. While the account's partition has no leader, only calls that read go on, by its last known state.
package final class AccountGate: Sendable {
    /// In microseconds from the start of the lookup, so that a revocation takes effect within a second.
    private static let lifetime: Int64 = 800_000
    private static let capacity = 4_096

    /// What calls need to know of an account.
    package struct Standing {
        var role: AccountRole
        package var disabled: Bool
        package var isDeleted: Bool
        var revocations: TokenRevocations
        var signOn: SignOn
        package var isGuest: Bool
        /// Never cached, because a list must show a conversation as soon as it is made.
        var home: CallerHome?
    }

    private struct Entry {
        var standing: Standing
        /// Microseconds since 1970.
        var readAt: Int64
    }

    private let node: any NodeService
    private let entries = NIOLockedValueBox<[UserID: Entry]>([:])

    init(node: any NodeService) { self.node = node }

    /// - Throws: 401 for a disabled account or one that does not exist, and for a revoked token.
    func check(_ caller: Caller, onlyReading: Bool) async throws(Problem) -> Standing {
        guard let standing = try await account(caller.user, onlyReading: onlyReading) else {
            throw Problem(.accountDisabled)
        }
        try Self.check(caller, against: standing)
        return standing
    }

    /// Like `check`, but always asks the leader. For calls whose effect would outlast a revocation, such as a new
    /// token.
    @discardableResult
    package func confirm(_ caller: Caller) async throws(Problem) -> AccountRecord {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        try Self.check(caller, against: Self.standing(of: account))
        return account
    }

    private static func check(_ caller: Caller, against standing: Standing) throws(Problem) {
        guard !standing.disabled else {
            // Disabling revokes all tokens. A later token shows that the account has been enabled since it was read.
            throw standing.revocations.permits(caller.token, on: caller.device)
                ? Problem(.accountDisabled) : .signedOut(.disabled)
        }
        if case .apiKey = caller.credential { return }
        guard let reason = standing.revocations.reason(against: caller.token, on: caller.device) else { return }
        let isUndated = caller.credential == .provider && caller.token.generation == 0
        throw .signedOut(reason, "the token is revoked" + (isUndated ? "; sign a new one that has an iat" : ""))
    }

    /// Nil if there is no such account.
    package func account(_ user: UserID, onlyReading: Bool) async throws(Problem) -> Standing? {
        let now = node.wall()
        if let entry = entries.withLockedValue({ $0[user] }), abs(now - entry.readAt) < Self.lifetime {
            return entry.standing
        }
        let found = await node.readHome(AccountRead(user), .skipsLeaderless)
        // Not remembered, because no other call may rely on it.
        if onlyReading, case .failure(.unavailable) = found, let known = await node.lastKnownAccount(of: user) {
            return Self.standing(of: known)
        }
        let answer = try found.mapError(Problem.init).get()
        // Nor is a missing account: it may be created at any moment, even by a call that is running now.
        guard var standing = answer.value.map(Self.standing) else { return nil }
        entries.withLockedValue {
            if $0.count >= Self.capacity { $0.removeAll(keepingCapacity: true) }
            $0[user] = Entry(standing: standing, readAt: now)
        }
        standing.home = CallerHome(answer)
        return standing
    }

    /// Like `account`, but follows the link of an `issuer:subject` to another account.
    func account(behind identity: UserID, onlyReading: Bool) async throws(Problem) -> (user: UserID, Standing)? {
        if let own = try await account(identity, onlyReading: onlyReading), !own.disabled { return (identity, own) }
        return try await node.account(behind: identity).map { ($0.user, Self.standing(of: $0)) }
    }

    private static func standing(of account: AccountRecord) -> Standing {
        Standing(
            role: account.role, disabled: account.disabled, isDeleted: account.isDeleted,
            revocations: account.revocations, signOn: account.signOn, isGuest: account.isGuest)
    }

    /// Waits until no node has an entry from before now.
    package func outwait() async throws { try await Task.sleep(for: .microseconds(Self.lifetime)) }

    /// Drops the cached entry after the account was changed through this node.
    package func forget(_ user: UserID) { entries.withLockedValue { $0[user] = nil } }
}
