package import RoostCore
package import RoostModel

/// A user's membership in a group or channel.
package struct GroupMembership: Sendable, Equatable, WireRecord {
    package var id: ConversationID
    package var role: MemberRole
    package var isOpen: Bool

    package init(in id: ConversationID, role: MemberRole, isOpen: Bool) {
        self.id = id
        self.role = role
        self.isOpen = isOpen
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.role, $0.isOpen) }, Self.init(in:role:isOpen:))
    }
}

/// Makes the commands that give a group a new owner when the team's admins remove a member or make them a guest. Those
/// admins never inherit a private group, because its owner can turn on the history and read it.
///
/// Two admins who act together can still give one of them a private group that they are in. A group in which only
/// guests are left needs an operator, because an admin who could add somebody could add their own second account.
package struct Succession: Sendable {
    private let user: UserID
    private let conversation: ConversationID
    private let barred: [UserID]

    package init(of user: UserID, in group: GroupMembership, askedBy admins: [UserID]) {
        self.user = user
        conversation = group.id
        barred = group.isOpen ? [] : admins
    }

    /// The read that finds which bots, guests and disabled people would inherit the group if the user and the barred
    /// admins left. Pass its result to `leaving` or `steppingDown`.
    package var unfitHeirs: UnfitHeirsRead {
        UnfitHeirsRead(
            after: ChangeMembersCommand(
                conversation: conversation, actor: ChangeMembersCommand.theOperator, users: [user] + barred,
                action: .remove))
    }

    package func leaving(passingOver unfit: UnfitHeirs) -> Command { command(.remove, unfit, never: barred) }

    /// Returns the command that makes the user a plain member, for when they have become a guest.
    package func steppingDown(passingOver unfit: UnfitHeirs) -> Command {
        command(.demote, unfit, never: barred + [user])
    }

    private func command(_ action: MembershipAction, _ unfit: UnfitHeirs, never excluded: [UserID]) -> Command {
        ChangeMembersCommand(conversation: conversation, actor: user, users: [user], action: action)
            .passingOver(UnfitHeirs(lastResort: unfit.lastResort, guests: unfit.guests + excluded))
    }
}
