internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostCluster
internal import RoostModel

/// Holds all file traffic of a node to one rate. Users take turns block by block, however many transfers each has.
final class FilePace: Sendable {
    /// Refills and scrubs take their turns as one more user.
    static let upkeep = UserID.everybody
    private static let unit = 1_024

    private let limit: RateLimit
    private let bucket = NIOLockedValueBox(TokenBucket())
    private let turns = CallGate(atOnce: 1)

    init(bytesPerSecond: Int) {
        limit = RateLimit(
            perSecond: UInt64(bytesPerSecond / Self.unit), atOnce: UInt64(2 * FileDirectory.blockSize / Self.unit))
    }

    func wait(toMove bytes: Int, for user: UserID) async throws {
        try await turns.run(for: user) {
            let now = NIODeadline.now().uptimeNanoseconds
            let wait = bucket.withLockedValue { bucket in
                defer { bucket.take(bytes / Self.unit + 1, of: limit, now: now) }
                return bucket.wait(limit, now: now)
            }
            if let wait { try await Task.sleep(for: .nanoseconds(wait)) }
        }
    }
}
