package import RoostModel
package import RoostProtocol

/// What a conversation is called, how long its messages stay, and what each member sets for themselves.
extension PartitionState {
    mutating func changeConversation(
        _ command: ChangeConversationCommand, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        guard let position = position(of: command.conversation) else {
            return .rejected(.noConversation(command.conversation))
        }
        let former = conversations[position].row
        guard let role = conversations[position].members.role(of: command.actor) else { return .rejected(.notMember) }
        // A direct conversation has no name of its own, and either member may set its message lifetime.
        let isNamed = command.name != nil || command.avatar != nil
        guard conversations[position].isDirect ? !isNamed : role != .member else { return .rejected(.notAllowed) }
        if conversations[position].isDirect, conversations[position].members.isShown(0, toWhoBlocked: command.actor) {
            return .rejected(.notAllowed)
        }
        guard command.ttl.map({ $0 == 0 || MessageDetails.allowedTTL.contains($0) }) ?? true,
            (command.name.flatMap(\.self)?.utf8.count ?? 0) <= limits.nameBytes,
            (command.avatar.flatMap(\.self)?.utf8.count ?? 0) <= StateLimits.avatarBytes
        else { return .rejected(.invalid) }
        if let name = command.name { conversations[position].name = name }
        if let avatar = command.avatar { conversations[position].avatar = avatar }
        if let ttl = command.ttl { conversations[position].ttl = ttl }
        let (name, avatar) = (conversations[position].name, conversations[position].avatar)
        if name != former.name || avatar != former.avatar {
            announce(
                .conversation(name: name, avatar: avatar), by: command.actor, at: position, stamp: stamp, into: &output)
        }
        if conversations[position].row != former {
            output.changes.append(.conversation(conversations[position].row))
            let members = conversations[position].members
            output.news.append((command.conversation, members.isLarge ? [command.actor] : members.receivers))
        }
        return .done
    }

    mutating func setMemberSettings(
        _ command: SetMemberSettingsCommand, into output: inout ApplyOutput
    ) -> CommandResult {
        guard let position = position(of: command.conversation),
            command.isRevised
                ? conversations[position].members.isCurrentOrFormer(command.user)
                : conversations[position].members.isCurrent(command.user)
        else { return .rejected(.noConversation(command.conversation)) }
        let conversation = conversations[position]
        var settings = conversation.members.settings(of: command.user)
        settings.mutedUntil = command.mutedUntil ?? settings.mutedUntil
        settings.isArchived = command.isArchived ?? settings.isArchived
        settings.isPinned = command.isPinned ?? settings.isPinned
        settings.isGone = settings.isGone || command.isGone
        // A former member must not learn how far the conversation has come since.
        let last = conversation.members.ranges(of: command.user).last?.through ?? conversation.lastSeq
        settings.clearedTo = max(settings.clearedTo, min(command.clearedTo ?? 0, last))
        settings.hidden = settings.hidden.filter { $0 > settings.clearedTo }
        set(settings, of: command.user, at: position, into: &output)
        return .done
    }

    /// Nil for a current member, and for a stranger.
    package func settings(ofFormer user: UserID, in conversation: ConversationID) -> MemberSettings? {
        viewing(conversation, as: user) {
            $0.members.isCurrentOrFormer(user) && !$0.members.isCurrent(user) ? $0.members.settings(of: user) : nil
        }
    }

    /// Deletes a message for one member. Returns the answer if nothing changes.
    mutating func hide(_ seq: UInt64, from user: UserID, at position: Int, into output: inout ApplyOutput)
        -> CommandResult?
    {
        // A stranger has no row that could keep the setting.
        guard conversations[position].members.isCurrentOrFormer(user) else { return .rejected(.notMember) }
        if conversations[position].members.hasHidden(user, seq) { return .done }
        var settings = conversations[position].members.settings(of: user)
        let floor = conversations[position].retention.floor
        settings.hidden.removeFirst(settings.hidden.lowerBound { $0 <= floor })
        settings.hidden.insert(seq, at: settings.hidden.lowerBound { $0 < seq })
        guard settings.hidden.count <= StateLimits.hiddenMessages else { return .rejected(.limitExceeded) }
        set(settings, of: user, at: position, into: &output)
        return nil
    }

    mutating func setBlocked(
        _ command: SetBlockedCommand, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        let position: Int
        if let found = self.position(of: command.conversation) {
            position = found
        } else {
            guard command.opens, command.user != command.other else { return .done }
            if isAtConversationLimit(command.other) { return .rejected(.limitExceeded) }
            position = openDirect(command.conversation, command.other, command.user, stamp: stamp, into: &output)
            output.changes.append(.conversation(conversations[position].row))
            // Notify only the blocked user, who must not notice the block.
            output.news.removeLast()
            output.news.append((command.conversation, [command.other]))
        }
        let head = conversations[position].lastSeq
        var settings = conversations[position].members.settings(of: command.user)
        if command.isBlocked {
            settings.hiddenAbove = settings.hiddenAbove ?? head
        } else if let hidden = settings.hiddenAbove {
            conversations[position].members.skip(for: command.user, from: hidden, to: head)
            settings.hiddenAbove = nil
        }
        set(settings, of: command.user, at: position, into: &output)
        return .done
    }

    private mutating func set(
        _ settings: MemberSettings, of user: UserID, at position: Int, into output: inout ApplyOutput
    ) {
        guard settings != conversations[position].members.settings(of: user) else { return }
        conversations[position].members.set(settings, of: user)
        memberChanged(user, at: position, into: &output)
        if !conversations[position].isHidden(from: user) { output.news.append((conversations[position].id, [user])) }
    }
}
