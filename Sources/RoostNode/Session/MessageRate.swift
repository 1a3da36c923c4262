internal import RoostCore
import RoostModel

/// Rate limits on messages and content bytes, shared by a user's devices at this node.
struct MessageRate: Sendable {
    private var messages = TokenBucket()
    private var bytes = TokenBucket()

    /// Returns nil if the message is allowed, otherwise the nanoseconds to wait. The size is charged afterwards, so
    /// that even a message larger than the burst can pass.
    mutating func take(_ size: Int, _ limits: ClusterConfig.Limits, now: UInt64) -> UInt64? {
        let messageLimit = RateLimit(limits.messagesPerSecondUser, atOnce: 5)
        let byteLimit = RateLimit(limits.bytesPerSecondUser, atOnce: 2)
        let waits = [
            messageLimit.flatMap { messages.wait($0, now: now) }, byteLimit.flatMap { bytes.wait($0, now: now) },
        ]
        if let wait = waits.compactMap(\.self).max() { return wait }
        if let messageLimit { messages.take(1, of: messageLimit, now: now) }
        if let byteLimit { bytes.take(size, of: byteLimit, now: now) }
        return nil
    }
}

extension Session {
    /// A client that ignores this many refusals in a row is disconnected.
    private static let patience = 10_000

    /// Charges a message to the user. Returns the milliseconds to wait if it is over the limit.
    func takeMessage(of size: Int) -> UInt64? {
        let limits = context.configuration.limits
        let now = context.clock.now()
        if let wait = node.onCore({ $0.users[self.request.user]?.rate.take(size, limits, now: now) }) {
            refusedInARow += 1
            context.counters.sendsLimited.increment()
            return wait / 1_000_000 + 1
        }
        refusedInARow = 0
        return nil
    }

    /// Closes the session and returns true after too many refusals.
    func losesPatience() -> Bool {
        guard refusedInARow > Self.patience else { return false }
        close(code: 4429, reason: "too many messages after they were refused")
        return true
    }
}
