internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostCluster
internal import RoostModel

/// Limits how fast a user's sockets are read, because even useless frames cost time. Nothing is refused: reading just
/// pauses.
final class FramePace: Sendable {
    /// Allows for acknowledging other people's messages.
    private static let framesPerMessage = 40
    /// This many bytes count as one more frame.
    private let bytesPerFrame: Int

    private let users: NIOLockedValueBox<BucketTable<UserID>>

    /// Takes the messages and content bytes that a user may send in a second; 0: no limit.
    init(messages: Int, bytes: Int = 0) {
        // Frames may carry four times as many bytes as contents.
        bytesPerFrame = messages > 0 && bytes > 0 ? max(128, 4 * bytes / (messages * Self.framesPerMessage)) : 1_024
        users = NIOLockedValueBox(BucketTable(RateLimit(messages * Self.framesPerMessage, atOnce: 2)))
    }

    /// Counts what was read, and says for how long to read no more.
    func rest(of user: UserID, frames: Int, bytes: Int) -> TimeAmount? {
        let now = NIODeadline.now().uptimeNanoseconds
        let wait = users.withLockedValue { users in
            users.charge(user, frames + bytes / bytesPerFrame, now: now)
            return users.wait(user, now: now)
        }
        return wait.map { .nanoseconds(Int64(clamping: $0)) }
    }
}
