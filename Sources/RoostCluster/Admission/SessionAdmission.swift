internal import DequeModule
package import RoostModel

/// Paces the opening of sessions, with a burst of a tenth of a second. A client whose turn is within a second is held
/// until then. Others are told when to retry, so that a herd returns spread out. No user gets more turns than are left
/// for others, or than their devices need. Times are in nanoseconds.
package struct SessionAdmission: Sendable {
    package enum Decision: Sendable, Equatable {
        /// Admitted after this delay.
        case admitted(after: UInt64)
        /// The client may retry after this many milliseconds.
        case later(milliseconds: UInt64)
    }

    /// The longest that a client is held, which also bounds how many wait.
    private let maxHold: UInt64
    /// The longest retry delay. Estimates beyond it are unreliable.
    package static let maxWait: UInt64 = 60_000_000_000

    private let limit: RateLimit
    private var bucket = TokenBucket()
    private var users: BucketTable<UserID>
    /// Turns that were given and are still to come.
    private var ahead: Deque<(at: UInt64, user: UserID)> = []
    private var shares: SharedBudget<UserID>
    /// The turn of the last of those who were told to come back.
    private var turn: UInt64 = 0

    /// - Parameter devices: that a user may have; all of them may connect at once, and again in 20 seconds.
    package init(perSecond: Int, devices: Int, maxHold: UInt64 = 1_000_000_000) {
        self.maxHold = min(maxHold, 1_000_000_000)
        limit = RateLimit(perSecond: UInt64(max(1, perSecond)), atOnce: UInt64(max(1, perSecond)) / 10)
        users = BucketTable(RateLimit(max(1, devices), perSeconds: 20, atOnce: 1))
        shares = SharedBudget(Int(self.maxHold / limit.interval) + 1)
    }

    package mutating func admit(
        _ user: UserID, now: UInt64, using random: inout some RandomNumberGenerator
    ) -> Decision {
        if let wait = users.take(user, now: now) { return .later(milliseconds: wait / 1_000_000 + 1) }
        while let next = ahead.first, next.at <= now {
            ahead.removeFirst()
            shares.giveBack(1, of: next.user)
        }
        let wait = bucket.wait(limit, now: now) ?? 0
        if wait == 0 || wait <= maxHold && shares.take(1, for: user) {
            _ = bucket.reserve(limit, within: wait, now: now)
            if wait > 0 { ahead.append((now + wait, user)) }
            return .admitted(after: wait)
        }
        turn = min(max(turn, now + wait) + limit.interval, now + Self.maxWait)
        // Add jitter, so that they do not all return at once.
        let away = turn - now
        let spread = UInt64.random(in: 0...max(away / 4, 250_000_000), using: &random)
        return .later(milliseconds: (away + spread) / 1_000_000 + 1)
    }
}
