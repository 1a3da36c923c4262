package import RoostCore
package import RoostModel

/// Makes an imported group private and removes members, because a newer export from another product says so. As when an
/// import adds members, the change makes no event in the conversation. An event would have today's time, and no older
/// message could be imported after it.
package struct RestrictImportCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var removed: [UserID]

    package init(_ conversation: ConversationID, removing removed: [UserID]) {
        self.conversation = conversation
        self.removed = removed
    }

    package static let tag: CommandTag = CommandTag(171, "restrictImport")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var conversations: [ConversationID] { [conversation] }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.removed) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        apply(to: &state, passingOver: [], into: &output)
    }

    fileprivate func apply(to state: inout PartitionState, passingOver guests: [UserID], into output: inout ApplyOutput)
        -> CommandResult
    {
        guard let position = state.position(of: conversation) else { return .rejected(.unknownConversation) }
        guard state.conversations[position].type == .group else { return .rejected(.invalid) }
        let members = state.conversations[position].members
        var change = MembersChange(removed: removed.sortedOnce.filter(members.isCurrent))
        if change.removed.contains(where: { members.role(of: $0) == .owner }),
            let heir = members.successor(without: Set(change.removed + guests))
        {
            change.roles = [RoleChange(user: heir, role: .owner)]
        }
        output.news.append((conversation, members.isLarge ? change.users : members.receivers))
        close(at: position, in: &state, into: &output)
        state.leaveAndSetRoles(change, by: ChangeMembersCommand.theOperator, at: position, into: &output)
        return .done
    }

    private func close(at position: Int, in state: inout PartitionState, into output: inout ApplyOutput) {
        var rules = state.conversations[position].access.rules
        guard rules.visibility == .open else { return }
        rules.visibility = .private
        rules.history = .joined
        state.write(RulesRow(conversation: conversation, rules: rules), at: position, into: &output)
        // Strangers may have joined while the group was open. So what members have written so far no longer makes
        // anybody their contact, and only messages from now on do.
        for user in state.conversations[position].members.forgetWriting() {
            state.memberChanged(user, at: position, into: &output)
        }
        state.relist(at: position, wasOpen: true, into: &output)
    }
}

/// A `RestrictImportCommand` that removes the owner of a group with guests. No guest becomes the new owner, even if
/// nobody else is left.
package struct HandOverImportCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var restriction: RestrictImportCommand
    package var guests: [UserID]

    package init(_ restriction: RestrictImportCommand, passingOver guests: [UserID]) {
        self.restriction = restriction
        self.guests = guests
    }

    package static let tag: CommandTag = CommandTag(172, "handOverImport")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { restriction.home }
    package var conversations: [ConversationID] { restriction.conversations }
    package static var fields: some WireFields<Self> { FieldList({ ($0.restriction, $0.guests) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        restriction.apply(to: &state, passingOver: guests, into: &output)
    }
}
