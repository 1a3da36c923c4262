package import RoostModel
internal import RoostProtocol

extension PartitionState {
    /// Ignores advances that go backwards or beyond the head, and those of non-members. A cursor that is too low only
    /// causes a redelivery; one that is too high would lose messages.
    mutating func advanceCursors(_ advances: [CursorAdvance], into output: inout ApplyOutput) {
        for advance in advances {
            guard let position = position(of: advance.conversation),
                advance.seq <= conversations[position].lastSeq,
                conversations[position].members.isCurrentOrFormer(advance.user)
            else { continue }
            let former: MemberMark = conversations.reading(position) { conversation in
                if advance.device == .reader, advance.seq > conversation.readMark(of: advance.user) {
                    conversation.announceThreadCounts(to: advance.user, into: &output)
                }
                return conversation.shownMark(of: advance.user)
            }
            if conversations[position].cursors.advance(user: advance.user, device: advance.device, to: advance.seq) {
                output.changes.append(.cursor(advance))
                noteMarks(of: advance.user, at: position, formerly: former, hasRead: advance.device == .reader)
            }
        }
    }

    /// Tells the journal for whom a member's marks have moved. A hidden receipt must not show as a change either.
    func noteMarks(of user: UserID, at position: Int, formerly former: MemberMark, hasRead: Bool) {
        guard conversations[position].members.isCurrent(user) else { return }
        let mark: MemberMark = conversations.reading(position) { $0.shownMark(of: user) }
        let isShared: Bool = mark.delivered != former.delivered || mark.read != former.read && !hidesReceipts(user)
        if isShared, !limits.planted.contains(.receiptsNotJournaled) {
            journal.noteMarks(in: conversations[position].id)
        } else if hasRead {
            journal.note(conversations[position].id, for: user)
        }
    }

    /// Nil if the device has never acknowledged anything there. Its start time applies then.
    package func cursor(_ user: UserID, _ device: DeviceID, _ conversation: ConversationID) -> UInt64? {
        viewing(conversation, as: user) { $0.cursors.seq(user: user, device: device) }
    }

    /// Those of some users' devices, sorted by user, then device.
    package func cursors(of conversation: ConversationID, _ users: [UserID]) -> [CursorAdvance] {
        guard let position = position(of: conversation) else { return [] }
        return users.sorted().flatMap { conversations[position].cursors.slots(of: $0) }.map {
            CursorAdvance(user: $0.user, device: $0.device, conversation: conversation, seq: $0.seq)
        }
    }

    /// Conversations with something above the device's cursor that the user may read, or could before it was removed;
    /// sorted by id. `initialCursor` tells where a device begins that never acknowledged; it is asked only where the user
    /// could read anything at all.
    /// - Parameter includesWithheld: the events after the user has left count too, while they can read any message.
    package func unread(
        user: UserID, device: DeviceID, includesWithheld: Bool = false, initialCursor: (ConversationID) -> UInt64
    ) -> [Unread] {
        var unread: [Unread] = []
        forEachConversation(of: user) { conversation in
            // Most conversations have nothing new, which shows without a look at their members.
            let stored: UInt64? = conversation.cursors.seq(user: user, device: device)
            guard stored ?? 0 < conversation.lastSeq, var head = conversation.lastReadable(by: user) else { return }
            if includesWithheld, !conversation.isDirect, head > conversation.retention.floor {
                head = conversation.lastSeq
            }
            let cursor = stored ?? initialCursor(conversation.id)
            guard cursor < head else { return }
            unread.append(
                Unread(
                    conversation: conversation.id, cursor: cursor, head: head,
                    lost: conversation.lost(by: user, after: cursor)))
        }
        return unread
    }
}

/// A conversation in which a device is behind.
package struct Unread: Sendable, Equatable {
    package var conversation: ConversationID
    package var cursor: UInt64
    /// The last seq that the user may read, or could.
    package var head: UInt64
    /// The first and the last removed of what is above the cursor.
    package var lost: ClosedRange<UInt64>?
}
