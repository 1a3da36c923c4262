package import RoostModel
package import RoostProtocol

/// Read receipts. Users who hide their own do not see other people's.
extension PartitionState {
    mutating func hideReceipts(_ command: HideReceiptsCommand, into output: inout ApplyOutput) {
        let isNews =
            command.isHidden
            ? hidingReceipts.insert(command.user).inserted : hidingReceipts.remove(command.user) != nil
        if isNews { output.changes.append(.receiptsHidden(command.user, command.isHidden)) }
    }

    package func hidesReceipts(_ user: UserID) -> Bool { hidingReceipts.contains(user) }

    /// Of members and former members.
    /// - Parameter viewer: nil for all who hide nothing themselves.
    package func marks(of conversation: ConversationID, _ users: [UserID], for viewer: UserID? = nil) -> [MemberMark] {
        guard let position = position(of: conversation) else { return [] }
        return users.map { user in
            var mark = conversations[position].mark(of: user)
            if isHidden(user, from: viewer) { mark.read = 0 }
            return mark
        }
    }

    func shown(_ conversation: ConversationState, to viewer: UserID?) -> ConversationSnapshot {
        var snapshot = conversation.snapshot(for: viewer)
        snapshot.members = shown(snapshot.members, to: viewer)
        return snapshot
    }

    func shown(_ members: [MemberSnapshot], to viewer: UserID?) -> [MemberSnapshot] {
        guard !hidingReceipts.isEmpty else { return members }
        return members.map { member in
            var member = member
            if isHidden(member.user, from: viewer) { member.read = 0 }
            return member
        }
    }

    private func isHidden(_ user: UserID, from viewer: UserID?) -> Bool {
        user != viewer && (hidesReceipts(user) || viewer.map(hidesReceipts) ?? false)
    }
}
