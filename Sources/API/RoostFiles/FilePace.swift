internal import RoostAPI
internal import RoostCore
internal import RoostModel

/// Holds all file traffic of a node to one rate, and each user to a share of it. Users take turns block by block,
/// however many transfers each has.
struct FilePace: Sendable {
    /// Refills and scrubs take their turns as one more user, who may use the whole rate.
    static let upkeep = UserID.everybody
    private static let unit = 1_024
    /// It takes this many users to reach the rate of the node.
    private static let shares = 8

    let bytesPerSecondUser: Int
    /// Has only the bucket of `UserID.everybody`.
    private let node: UserBuckets
    private let users: UserBuckets
    private let turns = CallGate(atOnce: 1)

    init(bytesPerSecond: Int) {
        bytesPerSecondUser = bytesPerSecond / Self.shares
        let rate = UInt64(bytesPerSecond / Self.unit)
        node = UserBuckets(RateLimit(perSecond: rate, atOnce: UInt64(2 * FileDirectory.blockSize / Self.unit)))
        // No burst: evenly spaced blocks delay a message by one block at most.
        users = UserBuckets(RateLimit(perSecond: rate / UInt64(Self.shares), atOnce: 1))
    }

    func wait(toMove bytes: Int, for user: UserID) async throws {
        let units = (bytes + Self.unit - 1) / Self.unit
        try await turns.run(for: user) {
            if user != Self.upkeep, let wait = users.charge(user, units).first {
                try await Task.sleep(for: .nanoseconds(wait))
            }
            if let wait = node.charge(.everybody, units).first { try await Task.sleep(for: .nanoseconds(wait)) }
        }
    }
}
