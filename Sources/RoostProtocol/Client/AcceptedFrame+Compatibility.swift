public import RoostModel

extension AcceptedFrame {
    /// Creates a frame without an expiry time. Apps that were written for version 1.1 may refer to this initializer by
    /// its full name, which a default argument would not allow.
    public init(id: MessageID, conversation: ConversationID, seq: UInt64, sentAt: Int64) {
        self.init(id: id, conversation: conversation, seq: seq, sentAt: sentAt, expiresAt: nil)
    }
}
