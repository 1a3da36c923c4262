public import RoostModel

/// A record that somebody has pinned or unpinned a message.
public struct PinChange: Sendable, Equatable, Decodable {
    /// The position of this change itself among the conversation's messages.
    public let seq: UInt64
    /// The seq of the message that was pinned or unpinned.
    public let target: UInt64
    public let sender: UserID
    /// When the change was made, in UNIX seconds.
    public let sentAt: Double
    public let isPinned: Bool

    private enum CodingKeys: String, CodingKey {
        case seq, target, sender = "sender_id", sentAt = "sent_at", isPinned = "pinned"
    }
}
