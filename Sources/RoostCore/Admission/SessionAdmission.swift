internal import DequeModule

/// Paces the opening of sessions, with a burst of a hundredth of a second. A client whose turn is within a second is held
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

    /// Seconds after which all devices of a user may connect again.
    private static let period: UInt64 = 20

    private let perSecond: Int
    private let limit: RateLimit
    private var bucket = TokenBucket()
    private var users: BucketTable<UserID>
    /// Users who have asked for a session within the last second.
    private var recent = BucketTable<UserID>(RateLimit(1))
    /// The same within `period`, and until when each of them counts.
    private var seen = BucketTable<UserID>(RateLimit(1, perSeconds: Self.period))
    private var crowd: Deque<UInt64> = []
    private var repeats = TokenBucket()
    /// Turns that were given and are still to come.
    private var ahead: Deque<(at: UInt64, user: UserID)> = []
    private var shares: SharedBudget<UserID>
    /// The turn of the last of those who were told to come back.
    private var turn: UInt64 = 0

    /// - Parameter devices: that a user may have; all of them may connect at once, and again in 20 seconds.
    package init(perSecond: Int, devices: Int, maxHold: UInt64 = 1_000_000_000) {
        self.maxHold = min(maxHold, 1_000_000_000)
        limit = RateLimit(perSecond: UInt64(max(1, perSecond)), atOnce: UInt64(max(1, perSecond)) / 100)
        self.perSecond = perSecond
        users = BucketTable(RateLimit(max(1, devices), perSeconds: Self.period, atOnce: 1))
        shares = SharedBudget(Int(self.maxHold / limit.interval) + 1)
    }

    /// How long to hold a client before `admit`. The full rate is for a herd, and a few accounts with many devices are
    /// none. So the further sessions that users open within a second share a rate that grows with the number of users.
    package mutating func delay(of user: UserID, now: UInt64) -> UInt64 {
        // A quick refusal would only bring the next attempt sooner.
        guard users.wait(user, now: now) == nil else { return maxHold }
        if seen.take(user, now: now) == nil { crowd.append(now + Self.period * 1_000_000_000) }
        while let end = crowd.first, end <= now || crowd.count > perSecond { crowd.removeFirst() }
        guard recent.take(user, now: now) != nil else { return 0 }
        let rate = RateLimit(perSecond: UInt64(max(32, perSecond / 8, 2 * crowd.count)), atOnce: 1)
        return repeats.reserve(rate, within: 2 * maxHold, now: now).wait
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
