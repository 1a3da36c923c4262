internal import NIOCore
internal import RoostCore
internal import RoostModel
internal import RoostProtocol

/// A session finds out by itself what the events that it gets have changed. The leader tells it of all other changes.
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
            let conversation: ConversationState = state.conversations[position]
            guard let end = range.through, end == conversation.retention.floor, !conversation.members.isLarge else {
                continue
            }
            let mayChangeAll = end >= conversation.lastSeq || conversation.lastReplySeq > range.after
            let users: [UserID] = conversation.members.receivers.filter {
                mayChangeAll || conversation.readMark(of: $0) < end
            }
            tell(users, that: .counts, in: id)
        }
    }

    /// No event reaches a user who has blocked the other member, or who has left, not even a deletion of their own.
    private mutating func tellWithheld(_ event: Message, _ state: PartitionState) {
        guard let change = event.change, let position = state.position(of: event.conversation) else { return }
        let conversation: ConversationState = state.conversations[position]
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
