internal import NIOConcurrencyHelpers
package import NIOCore
package import RoostCore

/// A token bucket for each user, for use from any thread. Waits are in nanoseconds; nil means none.
package struct UserBuckets: Sendable {
    private let table: NIOLockedValueBox<BucketTable<UserID>>

    /// - Parameter limit: nil lets everything through.
    package init(_ limit: RateLimit?) { table = NIOLockedValueBox(BucketTable(limit)) }

    /// Takes a token, or returns the wait for one.
    package func take(_ user: UserID, now: NIODeadline = .now()) -> UInt64? {
        table.withLockedValue { $0.take(user, now: now.uptimeNanoseconds) }
    }

    /// Takes tokens, going into debt if necessary. Returns the wait for the first of them, and for the next one.
    @discardableResult
    package func charge(_ user: UserID, _ count: Int, now: NIODeadline = .now()) -> (first: UInt64?, next: UInt64?) {
        let now = now.uptimeNanoseconds
        return table.withLockedValue { table in
            let first = table.wait(user, now: now)
            table.charge(user, count, now: now)
            return (first, table.wait(user, now: now))
        }
    }
}
