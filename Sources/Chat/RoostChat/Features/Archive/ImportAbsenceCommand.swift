package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Records that a member of an imported group has left it or has come back, because a newer export from another product
/// says so. Like `RestrictImportCommand`, it makes no event. It changes only the user's last membership, and seqs beyond
/// the conversation's end stand for that end.
package struct ImportAbsenceCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    /// The last seq that the user may read before the absence. If it is nil, the user is a former member who returns.
    package var after: UInt64?
    /// The last seq of the absence. If it is nil, the user stays away.
    package var through: UInt64?
    /// If the owner stays away, the first of these users who is a member inherits the group.
    package var heirs: [UserID]

    package init(_ conversation: ConversationID, user: UserID, after: UInt64?, through: UInt64?, heirs: [UserID]) {
        self.conversation = conversation
        self.user = user
        self.after = after
        self.through = through
        self.heirs = heirs
    }

    package static let tag: CommandTag = CommandTag(173, "importAbsence")
    package static var since: UInt16 { PeerFrameCodec.roost2 }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var conversations: [ConversationID] { [conversation] }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.after, $0.through, $0.heirs) }, Self.init)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation), !state.conversations[position].isDeleted else {
            return .rejected(.unknownConversation)
        }
        guard !state.conversations[position].isDirect else { return .rejected(.invalid) }
        let members = state.conversations[position].members
        guard let last = members.ranges(of: user).last else { return .done }
        let end = state.conversations[position].lastSeq
        if let after {
            let start = min(after, end)
            guard last.after <= start, start < last.through ?? .max else { return .done }
            cut(last, after: start, at: position, in: &state, into: &output)
        } else {
            guard let left = last.through, let through, !state.conversations[position].access[user].isBanned,
                !members.settings(of: user).isGone
            else { return .done }
            state.join(user, role: .member, after: max(left, min(through, end)), at: position, into: &output)
            state.relist(at: position, into: &output)
        }
        output.news.append((conversation, members.isLarge ? [user] : (members.receivers + [user]).sortedOnce))
        return .done
    }

    /// Takes the absence out of the user's last membership.
    private func cut(
        _ last: SeqRange, after start: UInt64, at position: Int, in state: inout PartitionState,
        into output: inout ApplyOutput
    ) {
        var members = state.conversations[position].members
        let role = members.role(of: user)
        let hasWritten = members.hasWritten(user)
        // Joining where a membership ended continues it, so that a former member's can be cut too.
        if let left = last.through { members.join(user, role: .member, after: left) }
        members.leave(user, at: start)
        if let through, through < last.through ?? .max {
            let back = max(start, min(through, state.conversations[position].lastSeq))
            members.join(user, role: role ?? .member, after: back)
            if hasWritten { _ = members.noteWriting(of: user) }
            if let left = last.through { members.leave(user, at: left) }
        }
        state.conversations[position].members = members
        guard role != nil, !members.isCurrent(user) else {
            return state.memberChanged(user, at: position, into: &output)
        }
        var change = MembersChange(removed: [user])
        if role == .owner, let heir = heirs.first(where: members.isCurrent) {
            change.roles = [RoleChange(user: heir, role: .owner)]
        }
        state.leaveAndSetRoles(change, by: ChangeMembersCommand.theOperator, at: position, into: &output)
    }
}
