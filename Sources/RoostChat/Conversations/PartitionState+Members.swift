internal import RoostModel

extension PartitionState {
    /// All or nothing. A change that is already in effect is not an error, so retries succeed.
    mutating func changeMembers(
        _ command: ChangeMembersCommand, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        if let answer = answer(to: command) { return answer }
        guard let position = position(of: command.conversation) else {
            return .rejected(.noConversation(command.conversation))
        }
        let change = effect(of: command, on: conversations[position])
        guard change != MembersChange() else { return .done }
        // Users join before the event and leave after it, so that both get it.
        for user in change.added { join(user, role: .member, at: position, into: &output) }
        announce(.members(change), by: command.actor, at: position, stamp: stamp, into: &output)
        let isLarge = conversations[position].members.isLarge
        output.news.append((command.conversation, isLarge ? change.users : conversations[position].members.receivers))
        for user in change.removed {
            conversations[position].members.leave(user, at: conversations[position].lastSeq)
            memberChanged(user, at: position, into: &output)
        }
        for new in change.roles {
            conversations[position].members.setRole(new.role, of: new.user)
            memberChanged(new.user, at: position, into: &output)
        }
        return .done
    }

    private func effect(of command: ChangeMembersCommand, on conversation: ConversationState) -> MembersChange {
        let (users, members) = (sortedOnce(command.users), conversation.members)
        func roles(from old: MemberRole..., to new: MemberRole) -> [RoleChange] {
            users.filter { members.role(of: $0).map(old.contains) ?? false }.map { RoleChange(user: $0, role: new) }
        }
        var change: MembersChange =
            switch command.action {
            case .add: MembersChange(added: users.filter { !members.isCurrent($0) })
            case .promote: MembersChange(roles: roles(from: .member, to: .admin))
            case .demote: MembersChange(roles: roles(from: .admin, .owner, to: .member))
            case .remove: MembersChange(removed: users.filter(members.isCurrent))
            }
        if let heir = heir(after: command, users, in: conversation) {
            change.roles.removeAll { $0.user == heir }
            change.roles.insert(RoleChange(user: heir, role: .owner), at: change.roles.lowerBound { $0.user < heir })
        }
        return change
    }

    /// Who becomes owner, if the change leaves none. Readers never inherit a channel: it has no owner then, until an
    /// operator promotes somebody.
    private func heir(
        after command: ChangeMembersCommand, _ users: [UserID], in conversation: ConversationState
    ) -> UserID? {
        let members = conversation.members
        let needsAdmin = command.isRevised && conversation.type == .channel
        switch command.action {
        case .remove, .demote:
            guard users.contains(where: { members.role(of: $0) == .owner }),
                let next = members.successor(without: Set(users))
            else { return nil }
            return needsAdmin && members.role(of: next) != .admin ? nil : next
        case .add, .promote:
            guard command.isByOperator, !members.hasOwner else { return nil }
            return needsAdmin && command.action == .add ? nil : users.first
        }
    }

    /// A refusal, or `.done` for one who has left already.
    func answer(to command: ChangeMembersCommand) -> CommandResult? {
        guard let position = position(of: command.conversation) else {
            return .rejected(.noConversation(command.conversation))
        }
        let conversation = conversations[position]
        let users = sortedOnce(command.users)
        let leaving = command.action == .remove && users == [command.actor]
        guard let role = command.isByOperator ? .owner : conversation.members.role(of: command.actor) else {
            let left = leaving && conversation.members.isCurrentOrFormer(command.actor)
            return left ? .done : .rejected(.notMember)
        }
        if conversation.isDirect { return .rejected(.notAllowed) }
        if users.isEmpty { return .rejected(.invalid) }
        let refusal: Rejection? =
            switch command.action {
            case .add: refusalOfAdding(users, by: role, to: conversation)
            case .remove: leaving ? nil : refusalOfRemoving(users, by: command.actor, role, from: conversation)
            case .promote, .demote: refusalOfRole(command, users, by: role, in: conversation)
            }
        return refusal.map(CommandResult.rejected)
    }

    private func refusalOfAdding(
        _ users: [UserID], by role: MemberRole, to conversation: ConversationState
    ) -> Rejection? {
        guard role != .member else { return .notAllowed }
        let members = conversation.members
        let added = users.filter { !members.isCurrent($0) }
        let unseen = added.count { !members.isCurrentOrFormer($0) }
        if members.count + added.count > limits.members { return .limitExceeded }
        if unseen > 0, !mayGather(unseen, in: conversation.creator) { return .limitExceeded }
        // Reserve some memberships for the owner, so that an admin cannot lock a member out by removing and adding
        // them.
        let memberships = role == .owner ? limits.memberships : limits.memberships / 2
        let interrupted = added.contains {
            members.rangeCount(of: $0, joiningAfter: conversation.lastSeq) > memberships
        }
        return interrupted ? .limitExceeded : nil
    }

    /// An admin may remove members and themselves. The owner may remove anybody.
    private func refusalOfRemoving(
        _ users: [UserID], by actor: UserID, _ role: MemberRole, from conversation: ConversationState
    ) -> Rejection? {
        switch role {
        case .owner: nil
        case .member: .notAllowed
        case .admin:
            users.allSatisfy { $0 == actor || (conversation.members.role(of: $0) ?? .member) == .member }
                ? nil : .notAllowed
        }
    }

    /// Promoting makes admins and demoting members; there is one owner, who hands over by leaving. Only an
    /// operator can demote them.
    private func refusalOfRole(
        _ command: ChangeMembersCommand, _ users: [UserID], by role: MemberRole, in conversation: ConversationState
    ) -> Rejection? {
        guard role == .owner else { return .notAllowed }
        for user in users {
            guard let present = conversation.members.role(of: user) else { return .notMember }
            guard command.action == .demote, present == .owner else { continue }
            // A group always has an owner.
            let mayStepDown = conversation.type == .channel || heir(after: command, users, in: conversation) != nil
            if !command.isByOperator || !mayStepDown { return .notAllowed }
        }
        return nil
    }
}
