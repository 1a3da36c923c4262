internal import NIOCore
internal import RoostCore
internal import RoostModel
internal import RoostProtocol

/// Tells sessions which of their copies of messages and unread counts are out of date. A session works that out by
/// itself for the events that it receives, so the leader reports only the changes that reach it without an event.
extension StreamOutput {
    mutating func tellOutdated(after applied: ApplyOutput, _ state: PartitionState) {
        for (conversation, user) in applied.threadNews {
            describe(conversation, toStatelessSessionsOf: [user])
            tell([user], that: .counts, in: conversation)
        }
        for (conversation, user) in applied.aboveMarks { describe(conversation, toStatelessSessionsOf: [user]) }
        for (conversation, user, what) in applied.outdated { tell([user], that: what, in: conversation) }
        for place in applied.committed.indices where applied.committed[place].message.change != nil {
            tellWithheld(applied.committed[place].message, state)
        }
        for place in applied.changes.indices {
            guard case .stripped(let id, let range) = applied.changes[place], let position = state.position(of: id)
            else { continue }
            let conversation = state.conversations[position]
            guard let end = range.through, end == conversation.retention.floor, !conversation.members.isHuge else {
                continue
            }
            let mayChangeAll = end >= conversation.lastSeq || conversation.lastReplySeq > range.after
            let users: [UserID] = conversation.members.receivers.filter {
                mayChangeAll || conversation.readMark(of: $0) < end
            }
            tell(users, that: .counts, in: id)
        }
    }

    /// Tells users about a change of a message that they can read, if they do not receive the change's event. No event
    /// reaches a user who has left or has blocked the other member, not even if they have deleted the message
    /// themselves.
    private mutating func tellWithheld(_ event: Message, _ state: PartitionState) {
        guard let change = event.change, let position = state.position(of: event.conversation) else { return }
        let conversation = state.conversations[position]
        let candidates: [UserID] =
            if change.kind == .hide {
                [event.sender]
            } else if conversation.isDirect {
                Array(conversation.members.users)
            } else {
                conversation.members.former(leavingSince: change.target)
            }
        let users: [UserID] = candidates.filter { user in
            !subscriptions.subscribers(of: user).isEmpty && !conversation.members.canRead(user, event.seq)
                && (change.kind == .hide || conversation.canRead(user, change.target))
        }
        tell(users, that: .message(seq: change.target, root: event.details?.thread?.root ?? 0), in: conversation.id)
    }
}
