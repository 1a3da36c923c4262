internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostCluster
internal import RoostModel

/// Holds all file traffic of a node to one rate, and each user to a share of it. Users take turns block by block,
/// however many transfers each has.
final class FilePace: Sendable {
    /// Refills and scrubs take their turns as one more user, who may use the whole rate.
    static let upkeep = UserID.everybody
    private static let unit = 1_024
    /// It takes this many users to reach the rate of the node.
    private static let shares = 8

    private let limit: RateLimit
    private let bucket = NIOLockedValueBox(TokenBucket())
    private let users: NIOLockedValueBox<BucketTable<UserID>>
    private let turns = CallGate(atOnce: 1)

    init(bytesPerSecond: Int) {
        limit = RateLimit(
            perSecond: UInt64(bytesPerSecond / Self.unit), atOnce: UInt64(2 * FileDirectory.blockSize / Self.unit))
        // No burst: evenly spaced blocks delay a message by one block at most.
        users = NIOLockedValueBox(
            BucketTable(RateLimit(perSecond: UInt64(bytesPerSecond / Self.shares / Self.unit), atOnce: 1)))
    }

    func wait(toMove bytes: Int, for user: UserID) async throws {
        let units = (bytes + Self.unit - 1) / Self.unit
        try await turns.run(for: user) {
            if user != Self.upkeep {
                try await Self.pause(users) { users, now in
                    defer { users.charge(user, units, now: now) }
                    return users.wait(user, now: now)
                }
            }
            try await Self.pause(bucket) { bucket, now in
                defer { bucket.take(units, of: limit, now: now) }
                return bucket.wait(limit, now: now)
            }
        }
    }

    private static func pause<State>(
        _ state: NIOLockedValueBox<State>, nanoseconds: (inout State, _ now: UInt64) -> UInt64?
    ) async throws {
        let wait = state.withLockedValue { nanoseconds(&$0, NIODeadline.now().uptimeNanoseconds) }
        if let wait { try await Task.sleep(for: .nanoseconds(wait)) }
    }
}
