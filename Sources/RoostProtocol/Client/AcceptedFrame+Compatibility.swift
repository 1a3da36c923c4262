public import RoostModel

extension AcceptedFrame {
    /// Apps of version 1.1 may name this form as a function.
    public init(id: MessageID, conversation: ConversationID, seq: UInt64, sentAt: Int64) {
        self.init(id: id, conversation: conversation, seq: seq, sentAt: sentAt, expiresAt: nil)
    }
}
