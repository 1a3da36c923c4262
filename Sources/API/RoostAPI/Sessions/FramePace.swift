internal import NIOCore
internal import RoostCore

/// Limits how fast a user's sockets are read, because even useless frames cost time. Nothing is refused: reading just
/// pauses.
struct FramePace: Sendable {
    /// The frames that a user may send for each message of their rate limit. It allows for acknowledging other people's
    /// messages.
    private static let framesPerMessage = 40
    /// This many bytes count as one more frame.
    private let bytesPerFrame: Int

    private let users: UserBuckets

    /// Takes the messages and content bytes that a user may send in a second; 0: no limit.
    init(messages: Int, bytes: Int = 0) {
        // Frames may carry four times as many bytes as contents.
        bytesPerFrame = messages > 0 && bytes > 0 ? max(128, 4 * bytes / (messages * Self.framesPerMessage)) : 1_024
        let rate = UInt64(messages * Self.framesPerMessage)
        // A small burst, because everybody waits while it is parsed.
        users = UserBuckets(rate > 0 ? RateLimit(perSecond: rate, atOnce: rate / 4) : nil)
    }

    /// Counts what was read, and says for how long to read no more.
    func rest(of user: UserID, frames: Int, bytes: Int, now: NIODeadline = .now()) -> TimeAmount? {
        users.charge(user, frames + bytes / bytesPerFrame, now: now).next.map { .nanoseconds(Int64(clamping: $0)) }
    }
}
