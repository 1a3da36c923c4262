package import RoostModel

/// Tells a client that a message which it has received should notify its user. Only sessions that were opened with
/// `features=notices` get this frame.
package struct NoticeFrame: TextFrame, Sendable, Equatable {
    package var conversation: ConversationID
    package var seq: UInt64

    package init(_ conversation: ConversationID, seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    package var op: String { "notice" }
    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        json.field("seq", seq)
    }
}
