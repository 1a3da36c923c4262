internal import DequeModule

/// Paces the opening of sessions, with a burst of a hundredth of a second. A client whose turn comes soon is held until
/// then. Others are told when to retry, so that a herd returns spread out. No user gets more turns than are left for
/// others, or than their devices need. Times are in nanoseconds.
///
/// Turns are counted on a `YieldingClock`, so the rate follows how busy the event loop is.
package struct SessionAdmission: Sendable {
    package enum Decision: Sendable, Equatable {
        /// Admitted after about this delay. Unless it is 0, the client joins those who are held.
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

    /// The longest that a client above its own rate waits for its refusal.
    private var pause: UInt64 { min(maxHold, 1_000_000_000) }
    /// Sessions that are let in together share their frames to other nodes.
    private static let shortestTimer: UInt64 = 4_000_000

    /// The rate that is kept however busy the loop is.
    private let perSecond: Int
    private let limit: RateLimit
    private var clock: YieldingClock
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

    /// - Parameters:
    ///   - perSecond: the rate of a loop that is always late, and of one that never is.
    ///   - devices: that a user may have; all of them may connect at once, and again in 20 seconds.
    package init(perSecond: ClosedRange<Int>, devices: Int, maxHold: UInt64 = 1_000_000_000) {
        let (slowest, fastest) = (max(1, perSecond.lowerBound), max(1, perSecond.upperBound))
        self.maxHold = maxHold
        self.perSecond = slowest
        limit = RateLimit(perSecond: UInt64(fastest), atOnce: UInt64(fastest) / 100)
        clock = YieldingClock(lateSpeed: Double(slowest) / Double(fastest))
        users = BucketTable(RateLimit(max(1, devices), perSeconds: Self.period, atOnce: 1))
        shares = SharedBudget(Int(maxHold / limit.interval) + 1)
    }

    /// How long to hold a client before `admit`. The full rate is for a herd, and a few accounts with many devices are
    /// none. So the further sessions that users open within a second share a rate that grows with the number of users.
    package mutating func delay(of user: UserID, now: UInt64) -> UInt64 {
        // A quick refusal would only bring the next attempt sooner.
        guard users.wait(user, now: now) == nil else { return pause }
        if seen.take(user, now: now) == nil { crowd.append(now + Self.period * 1_000_000_000) }
        while let end = crowd.first, end <= now || crowd.count > perSecond { crowd.removeFirst() }
        guard recent.take(user, now: now) != nil else { return 0 }
        let rate = RateLimit(perSecond: UInt64(max(32, perSecond / 8, 2 * crowd.count)), atOnce: 1)
        return repeats.reserve(rate, within: 2 * pause, now: now).wait
    }

    package mutating func admit(_ user: UserID, now: UInt64) -> Decision {
        if let wait = users.take(user, now: now) { return .later(milliseconds: wait / 1_000_000 + 1) }
        let time = clock.time(at: now)
        passTurns(until: time)
        let wait = bucket.wait(limit, now: time) ?? 0
        let hold = UInt64((Double(wait) / clock.speed).rounded())
        if wait == 0 || hold <= maxHold && shares.take(1, for: user) {
            _ = bucket.reserve(limit, within: wait, now: time)
            if wait > 0 { ahead.append((time + wait, user)) }
            return .admitted(after: hold)
        }
        turn = min(max(turn, time + wait) + limit.interval, time + Self.maxWait)
        // When there is room among those who are held, at the earliest. Clients come up to half as much later.
        return .later(milliseconds: (turn - time - min(wait, turn - time)) / 1_000_000 + 1)
    }

    /// Call while somebody is held. Returns when `timerRang` must follow, or nil if a timer is set already.
    package mutating func setTimer(now: UInt64) -> UInt64? {
        guard !clock.hasTimer else { return nil }
        let time = clock.time(at: now)
        let delay = max(time + Self.shortestTimer, ahead.first?.at ?? 0) - time
        clock.setTimer(after: delay, now: now)
        return delay
    }

    /// Returns how many are still to be held: those who came last.
    package mutating func timerRang(now: UInt64) -> Int {
        clock.timerRang(now: now)
        passTurns(until: clock.time(at: now))
        return ahead.count
    }

    private mutating func passTurns(until time: UInt64) {
        while let next = ahead.first, next.at <= time {
            ahead.removeFirst()
            shares.giveBack(1, of: next.user)
        }
    }
}
