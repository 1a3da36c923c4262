public import RoostModel

/// Somebody has pinned or unpinned a message.
public struct PinChange: Sendable, Equatable, Decodable {
    /// Its own place among the conversation's messages.
    public let seq: UInt64
    /// The seq of the message.
    public let target: UInt64
    public let sender: UserID
    /// UNIX seconds.
    public let sentAt: Double
    public let isPinned: Bool

    private enum CodingKeys: String, CodingKey {
        case seq, target, sender = "sender_id", sentAt = "sent_at", isPinned = "pinned"
    }
}
