internal import NIOConcurrencyHelpers
package import RoostModel
package import RoostNode
internal import RoostProtocol

/// Caches for under a second whether an account is disabled and which tokens are revoked, because a valid signature
/// says neither. Failed lookups are cached too, so that calls do not each wait for a missing leader.
package final class AccountGate: Sendable {
    /// In microseconds from the start of the lookup, so that a revocation takes effect within a second.
    private static let lifetime: Int64 = 800_000
    private static let capacity = 4_096
    /// The lookup's timeout. It leaves time for the call itself.
    private static let patienceMilliseconds = 1_000

    /// What calls need to know of an account.
    struct Standing {
        var role: AccountRole
        var disabled: Bool
        var revocations: TokenRevocations
    }

    private struct Entry {
        /// Nil if there is no such account; a failure if it has never been read.
        var standing: Result<Standing?, Rejection>
        /// Microseconds since 1970.
        var readAt: Int64
    }

    private let node: any NodeService
    private let entries = NIOLockedValueBox<[UserID: Entry]>([:])

    package init(node: any NodeService) { self.node = node }

    /// - Throws: 401 for a disabled account or one that does not exist, and for a revoked token. While its partition has
    ///   no leader what was known before decides, or the token alone.
    package func check(_ caller: Caller) async throws(Problem) {
        guard case .success(let standing) = await entry(of: caller.user).standing else { return }
        try Self.check(caller, against: standing)
    }

    /// Like `check`, but always asks the leader. For calls whose effect would outlast a revocation, such as a new token.
    @discardableResult
    func confirm(_ caller: Caller) async throws(Problem) -> AccountRecord {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        try Self.check(caller, against: Self.standing(of: account))
        return account
    }

    private static func check(_ caller: Caller, against standing: Standing?) throws(Problem) {
        guard let standing, !standing.disabled else { throw .unauthorized("the account is disabled") }
        if case .apiKey = caller.credential { return }
        guard standing.revocations.permits(caller.token, on: caller.device) else {
            let isUndated = caller.credential == .provider && caller.token.generation == 0
            throw .unauthorized("the token is revoked" + (isUndated ? "; sign a new one that has an iat" : ""))
        }
    }

    /// Nil if there is no such account. Unlike `check`, this waits for a partition that it knows nothing from.
    func account(_ user: UserID) async throws(Problem) -> Standing? {
        if case .success(let standing) = await entry(of: user).standing { return standing }
        let account = try await node.ask(AccountRead(user))
        forget(user)
        return account.map(Self.standing)
    }

    private static func standing(of account: AccountRecord) -> Standing {
        Standing(role: account.role, disabled: account.disabled, revocations: account.revocations)
    }

    /// Drops the cached entry after the account was changed through this node.
    package func forget(_ user: UserID) { entries.withLockedValue { $0[user] = nil } }

    private func entry(of user: UserID) async -> Entry {
        let now = node.wall()
        let remembered = entries.withLockedValue { $0[user] }
        if let remembered, abs(now - remembered.readAt) < Self.lifetime { return remembered }
        var entry = remembered ?? Entry(standing: .failure(.unavailable), readAt: now)
        entry.readAt = now
        switch await node.within(milliseconds: Self.patienceMilliseconds, { await node.read(AccountRead(user)) }) {
        case .success(let account?): entry.standing = .success(Self.standing(of: account))
        // Not remembered: it may be created at any moment, even by a call that is running now.
        case .success(nil): return Entry(standing: .success(nil), readAt: now)
        // Count from now, or the next call would wait again.
        case .failure: entry.readAt = node.wall()
        }
        let fresh = entry
        entries.withLockedValue {
            if $0.count >= Self.capacity { $0.removeAll(keepingCapacity: true) }
            $0[user] = fresh
        }
        return fresh
    }
}
