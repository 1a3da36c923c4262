package import RoostModel
internal import RoostProtocol

/// Identifies a message that a user has saved. Saving sends a note to the user's conversation with themselves, whose
/// `meta.saved` points to the message.
package struct SavedMessage: Sendable, Hashable {
    package let conversation: ConversationID
    package let seq: UInt64

    package init?(in details: MessageDetails?) {
        guard let meta = details?.meta.flatMap({ try? JSONBody($0) }), let saved: JSONBody = meta["saved"],
            let conversation: ConversationID = saved["conversation_id"], let seq: UInt64 = saved["seq"],
            Message.seqs.contains(seq)
        else { return nil }
        self.conversation = conversation
        self.seq = seq
    }
}
