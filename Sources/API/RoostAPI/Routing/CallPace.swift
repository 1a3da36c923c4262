internal import NIOCore
internal import RoostCore

/// Spreads out a user's burst of calls. The rate limit lets ten seconds' worth come at once, and running those back to
/// back would delay everybody's messages. Nothing is refused here.
struct CallPace: Sendable {
    /// Enough for an app's first screen.
    private static let atOnce = 16
    /// The most that one charge counts, so that the next call is not held for long.
    private static let maxCharge = 64

    private let users: UserBuckets

    /// - Parameter calls: a user's sustained rate per second, or 0 for no limit. Bursts run at twice that.
    init(calls: Int) {
        let peak = calls > 0 ? RateLimit(perSecond: UInt64(calls) * 2, atOnce: UInt64(Self.atOnce)) : nil
        users = UserBuckets(peak)
    }

    /// Waits for the call's turn, but at most `limit` nanoseconds.
    func turn(of user: UserID, within limit: UInt64) async throws {
        var left = limit
        // Asks again after each wait: a call that began meanwhile may have been an expensive one.
        while left > 0, let wait = take(user).map({ min($0, left) }) {
            try await Task.sleep(for: .nanoseconds(wait))
            left -= wait
        }
    }

    /// Takes a turn, or returns the nanoseconds until the next one.
    func take(_ user: UserID, now: NIODeadline = .now()) -> UInt64? { users.take(user, now: now) }

    func charge(_ user: UserID, calls: Int, now: NIODeadline = .now()) {
        users.charge(user, min(calls, Self.maxCharge), now: now)
    }
}
