package import RoostCore
package import RoostModel

/// A user's place in a group or channel.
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

/// Passes a group on when the team's admins take a member's place in it away. Those admins never inherit a private group,
/// because its owner can turn on the history and read it.
package struct Succession: Sendable {
    private let user: UserID
    private let conversation: ConversationID
    private let barred: [UserID]

    package init(of user: UserID, in group: GroupMembership, askedBy admins: [UserID]) {
        self.user = user
        conversation = group.id
        barred = group.isOpen ? [] : admins
    }

    /// Asks who would inherit if the barred admins left too. The commands take its answer.
    package var unfitHeirs: UnfitHeirsRead {
        UnfitHeirsRead(
            after: ChangeMembersCommand(
                conversation: conversation, actor: ChangeMembersCommand.theOperator, users: [user] + barred,
                action: .remove))
    }

    package func leaving(passingOver unfit: UnfitHeirs) -> Command { command(.remove, unfit, never: barred) }

    /// Makes a user who has become a guest a plain member.
    package func steppingDown(passingOver unfit: UnfitHeirs) -> Command {
        command(.demote, unfit, never: barred + [user])
    }

    private func command(_ action: MembershipAction, _ unfit: UnfitHeirs, never excluded: [UserID]) -> Command {
        ChangeMembersCommand(conversation: conversation, actor: user, users: [user], action: action)
            .passingOver(UnfitHeirs(lastResort: unfit.lastResort, guests: unfit.guests + excluded))
    }
}
