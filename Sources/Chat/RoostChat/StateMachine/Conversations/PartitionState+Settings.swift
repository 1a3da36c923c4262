package import RoostModel
package import RoostProtocol

/// What each member sets for themselves.
extension PartitionState {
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

    mutating func set(
        _ settings: MemberSettings, of user: UserID, at position: Int, into output: inout ApplyOutput
    ) {
        let former: MemberSettings = conversations[position].members.settings(of: user)
        guard settings != former else { return }
        let mark: MemberMark = conversations[position].shownMark(of: user)
        conversations[position].members.set(settings, of: user)
        noteMarks(of: user, at: position, formerly: mark, hasRead: false)
        // The other member is shown a deleted account from now on.
        if settings.isGone != former.isGone {
            journal.note(conversations[position].id)
            journal.renamedAt = lastStamp
        }
        memberChanged(user, at: position, into: &output)
        // Clearing may be what hides the conversation, and the other devices still have its messages.
        guard settings.clearedTo > former.clearedTo || !conversations[position].isHidden(from: user) else { return }
        output.news.append((conversations[position].id, [user]))
    }
}
