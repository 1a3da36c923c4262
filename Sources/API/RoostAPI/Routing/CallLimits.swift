internal import NIOConcurrencyHelpers
package import RoostCore
package import RoostHTTPServer
internal import RoostNode

/// The key for counting wrong passwords: an account, plus an address or a device that has logged in before.
package struct Guesser: Hashable {
    /// Nil for an invalid username.
    var user: UserID?
    var address: ClientAddress
    /// A token for the account, even an expired one. An attacker has none, so their guesses cannot lock the owner out.
    var token: UUID128?

    package init(user: UserID?, address: ClientAddress, token: UUID128? = nil) {
        self.user = user
        self.address = address
        self.token = token
    }

    package static func == (a: Guesser, b: Guesser) -> Bool {
        a.user == b.user && a.token == b.token && (a.token != nil || a.address == b.address)
    }

    package func hash(into hasher: inout Hasher) {
        hasher.combine(user)
        if let token { hasher.combine(token) } else { hasher.combine(address) }
    }
}

/// Rate limits for logins, registrations, wrong passwords and calls. Each node counts separately.
package final class CallLimits: Sendable {
    private struct Tables {
        var logins: BucketTable<ClientAddress>
        var registrations: BucketTable<ClientAddress>
        var failures: BucketTable<Guesser>
        var calls: BucketTable<UserID>
    }

    private let node: any NodeService
    private let includesLoopback: Bool
    /// How long a login may be delayed, in nanoseconds. It must still finish within the HTTP timeout.
    private let patience: UInt64
    /// The same for any other call.
    private let hold: UInt64
    private let tables: NIOLockedValueBox<Tables>
    private let pace: CallPace

    init(node: any NodeService) {
        self.node = node
        let limits = node.configuration.limits
        includesLoopback = limits.limitLoopback != 0
        patience = UInt64(node.configuration.timing.httpTimeoutMilliseconds) * 700_000
        hold = UInt64(node.configuration.timing.httpTimeoutMilliseconds) * 200_000
        pace = CallPace(calls: limits.callsPerSecondUser)
        tables = NIOLockedValueBox(
            Tables(
                logins: BucketTable(RateLimit(limits.loginsPerMinuteAddress, perSeconds: 60)),
                registrations: BucketTable(RateLimit(limits.registrationsPerMinuteAddress, perSeconds: 60)),
                failures: BucketTable(RateLimit(limits.failedLoginsPerMinute, perSeconds: 60)),
                calls: BucketTable(RateLimit(limits.callsPerSecondUser, perSeconds: 1, atOnce: 10))))
    }

    /// After too many wrong passwords, attempts are slowed down but not blocked: the owner may share the address.
    /// - Returns: nanoseconds to wait before checking the password, or nil if a failure still has to be counted.
    /// - Throws: 429, before any hashing.
    func admitLogin(of guesser: Guesser) throws(Problem) -> UInt64? {
        try admitLogin(from: guesser.address)
        return try admitGuess(of: guesser, at: "passwords")
    }

    /// The part of `admitLogin` that also holds without a password.
    package func admitLogin(from address: ClientAddress) throws(Problem) {
        let address = address.limited
        let now = node.now()
        if isLimited(address), let wait = tables.withLockedValue({ $0.logins.take(address, now: now) }) {
            throw .rateLimited("too many logins (limits.logins_per_minute_address)", wait)
        }
    }

    /// The part of `admitLogin` that holds for any secret.
    func admitGuess(of guesser: Guesser, at secrets: String) throws(Problem) -> UInt64? {
        let now = node.now()
        let refusal = tables.withLockedValue { tables -> Result<UInt64?, Problem> in
            guard tables.failures.wait(guesser, now: now) != nil else { return .success(nil) }
            let (isTaken, wait) = tables.failures.reserve(guesser, within: patience, now: now)
            return isTaken ? .success(wait) : .failure(.rateLimited("too many wrong \(secrets)", wait))
        }
        return try refusal.get()
    }

    /// The password was wrong, or the account is not there or disabled.
    func loginFailed(of guesser: Guesser) {
        let now = node.now()
        _ = tables.withLockedValue { $0.failures.take(guesser, now: now) }
    }

    package func admitRegistration(from address: ClientAddress) throws(Problem) {
        let address = address.limited
        guard isLimited(address) else { return }
        let now = node.now()
        if let wait = tables.withLockedValue({ $0.registrations.take(address, now: now) }) {
            throw .rateLimited("too many registrations (limits.registrations_per_minute_address)", wait)
        }
    }

    /// Waits for the call's turn. Even a refusal is delayed, so that a client cannot retry in a tight loop.
    package func admitCall(of user: UserID) async throws {
        let now = node.now()
        let (isTaken, wait) = tables.withLockedValue { $0.calls.reserve(user, within: hold, now: now) }
        if wait > 0 { try await Task.sleep(for: .nanoseconds(min(wait, hold))) }
        if !isTaken { throw Problem.rateLimited("too many calls (limits.calls_per_second_user)", wait) }
    }

    /// Holds an admitted call back if it is part of a burst.
    func spaceCall(of user: UserID) async throws { try await pace.turn(of: user, within: hold) }

    /// Charges an expensive call as several.
    func charge(_ user: UserID, calls: Int) {
        let now = node.now()
        tables.withLockedValue { $0.calls.charge(user, calls, now: now) }
        pace.charge(user, calls: calls)
    }

    private func isLimited(_ address: ClientAddress) -> Bool { includesLoopback || !address.isLoopback }
}
