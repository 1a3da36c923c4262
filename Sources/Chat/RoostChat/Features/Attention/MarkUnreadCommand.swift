package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Makes a conversation look unread from a message on, on all of a member's devices. Their read mark stays as it is.
package struct MarkUnreadCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    /// The seq of the first message that looks unread, or nil to end that.
    package var from: UInt64?

    package init(_ conversation: ConversationID, of user: UserID, from: UInt64?) {
        self.conversation = conversation
        self.user = user
        self.from = from
    }

    package static let tag: CommandTag = CommandTag(175, "markUnread")
    package static var since: UInt16 { PeerFrameCodec.roost2 }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user, $0.from) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation),
            state.conversations[position].members.isCurrentOrFormer(user)
        else { return .rejected(.noConversation(conversation)) }
        if let from {
            // A former member's read marks are not taken, so nothing would end the mark.
            guard state.conversations[position].members.isCurrent(user) else { return .rejected(.notMember) }
            guard state.conversations[position].canRead(user, from), from <= state.conversations[position].lastSeq
            else {
                return .rejected(.unknownMessage)
            }
        }
        var settings = state.conversations[position].members.settings(of: user)
        settings.unreadFrom = from
        state.set(settings, of: user, at: position, into: &output)
        return .done
    }
}

extension PartitionState {
    /// Returns the command that ends a member's mark as unread, if this read mark reaches its message. The leader asks
    /// when the read mark arrives. By the time of its commit, the member may have marked the conversation after reading.
    package func endOfUnreadMark(by advance: CursorAdvance) -> Command? {
        guard advance.device == .reader, let position = position(of: advance.conversation),
            conversations[position].members.settings(of: advance.user).unreadFrom ?? .max <= advance.seq
        else { return nil }
        return Command(MarkUnreadCommand(advance.conversation, of: advance.user, from: nil))
    }

    /// Ends a member's mark as unread if their own message has marked the conversation as read up to there.
    mutating func noteReading(upTo seq: UInt64, by user: UserID, at position: Int, into output: inout ApplyOutput) {
        var settings = conversations[position].members.settings(of: user)
        guard let from = settings.unreadFrom, from <= seq else { return }
        settings.unreadFrom = nil
        set(settings, of: user, at: position, into: &output)
    }
}
