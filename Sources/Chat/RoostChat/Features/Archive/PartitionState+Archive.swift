internal import RoostModel
internal import RoostProtocol

/// Export and import. An import creates a conversation without members, fills it, and adds the members last, so that
/// nobody is notified of old messages or writes between them.
extension PartitionState {
    package func archived(_ read: ArchivedConversationRead) -> ArchivedConversation? {
        guard let position = position(of: read.conversation) else { return nil }
        let conversation = conversations[position]
        let users = conversation.members.page(since: 0, after: read.after, limit: ArchivedConversationRead.limit)
        let members = users.compactMap(conversation.members.row).map { row in
            ArchivedMember(
                user: row.user, role: row.role,
                memberships: row.ranges.map { .init(after: $0.after, through: $0.through) },
                hasWritten: row.hasWritten, readSeq: conversation.mark(of: row.user).read, settings: row.settings)
        }
        return ArchivedConversation(
            id: conversation.id, type: conversation.type, name: conversation.name, avatar: conversation.avatar,
            description: conversation.description, ttl: conversation.ttl, createdAt: conversation.createdAt,
            creator: conversation.creator, members: members)
    }

    mutating func admit(_ member: ArchivedMember, at position: Int, into output: inout ApplyOutput) {
        guard !member.memberships.isEmpty else { return }
        let (user, id, last) = (member.user, conversations[position].id, conversations[position].lastSeq)
        let role = member.role == .owner && conversations[position].members.hasOwner ? .admin : member.role
        var seq: UInt64 = 0
        for membership in member.memberships {
            seq = min(max(seq, membership.after), last)
            join(user, role: role, after: seq, at: position, into: &output)
            guard let through = membership.through else { break }
            seq = min(max(seq, through), last)
            conversations[position].members.leave(user, at: seq)
        }
        if member.hasWritten { _ = conversations[position].members.noteWriting(of: user) }
        conversations[position].members.set(member.settings, of: user)
        memberChanged(user, at: position, into: &output)
        let mark = CursorAdvance(user: user, device: .reader, conversation: id, seq: member.readSeq)
        if mark.seq > 0 { advanceCursors([mark], into: &output) }
        if member.isCurrent { output.news.append((id, [user])) }
    }

    /// Times rise with the seq, so an event that is older than the conversation's last one has no place. That also keeps
    /// a repeated import from bringing back what retention has removed.
    func refusal(ofImporting command: SendCommand, sentAt time: Int64, stamp: Int64) -> Rejection? {
        guard let position = position(of: command.conversation) else { return .unknownConversation }
        guard time <= stamp, command.change?.target != 0 else { return .invalid }
        let last = conversations[position].lastSentAt
        guard time > last else { return .conflict }
        // Taking it before the send that it follows would leave that one no place.
        return command.order.base > UInt64(clamping: last) ? .outOfOrder : nil
    }
}
