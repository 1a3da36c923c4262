package import RoostCore
package import RoostModel

/// Adds, removes, promotes or demotes members of a group or channel. If that leaves it without an owner, another
/// member, the *heir*, becomes the owner where possible.
package struct ChangeMembersCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var actor: UserID
    package var users: [UserID]
    package var action: MembershipAction
    /// The protocol version whose rules apply. From version 2 on, only admins inherit a channel, and the actor may be
    /// an operator. From version 3 on, having been silenced in the past does not affect who inherits.
    package var revision: UInt16 = 3
    /// The members who should not inherit. They are not encoded with this command, but with the `HandOverCommand` that
    /// wraps it.
    var unfitHeirs = UnfitHeirs()
    package var rights: OpenGroupRights = .membership
    package init(conversation: ConversationID, actor: UserID, users: [UserID], action: MembershipAction) {
        self.conversation = conversation
        self.actor = actor
        self.users = users
        self.action = action
    }

    /// The `actor` of the changes that an operator makes. No account has this id.
    package static var theOperator: UserID { UserID(.zero) }
    package var isByOperator: Bool { revision >= 2 && actor == Self.theOperator }

    package static let tag = CommandTag(6, "changeMembers")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [
        (2, CommandTag(58, "changeMembers2")), (3, CommandTag(186, "changeMembers3")),
    ]
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, actor) }
    package var extendedConversation: ConversationID? { conversation }
    package var entrants: (conversation: ConversationID, users: [UserID])? {
        action == .add ? (conversation, users) : nil
    }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.actor, $0.users, $0.action) }, Self.init)
    }

    /// Applies the change to all of `users` or to none. A change that is already in effect is not an error, so retries
    /// succeed.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let now = state.time(at: stamp)
        if let result = earlyAnswer(in: state, at: now) { return result }
        guard let position = state.position(of: conversation) else { return .rejected(.noConversation(conversation)) }
        let change = effect(on: state.conversations[position], at: now)
        if change != MembersChange() { state.carryOut(change, by: actor, at: position, stamp: stamp, into: &output) }
        return .done
    }

    /// Returns a refusal, or `.done` if the actor wants to leave and has left already. Returns nil if the command must
    /// be applied.
    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        guard let position = state.position(of: conversation) else { return .rejected(.noConversation(conversation)) }
        let conversation = state.conversations[position]
        let users = users.sortedOnce
        let leaving = action == .remove && users == [actor]
        guard let role = isByOperator ? .owner : conversation.role(of: actor, with: rights) else {
            let left = leaving && conversation.members.isCurrentOrFormer(actor)
            return left ? .done : .rejected(.notMember)
        }
        if conversation.isDirect { return .rejected(.notAllowed) }
        if users.isEmpty { return .rejected(.invalid) }
        let refusal: Rejection? =
            switch action {
            case .add where role == .member && conversation.access[actor].isSilenced(at: now): .notAllowed
            case .add: state.refusal(ofAdding: users, by: role, to: conversation)
            case .remove: leaving ? nil : refusalOfRemoving(users, by: role, from: conversation)
            case .demote where users == [actor] && unfitHeirs.guests.contains(actor): nil
            case .promote, .demote: refusalOfRole(users, by: role, in: conversation, at: now)
            }
        return refusal.map(CommandResult.rejected)
    }

    private func effect(on conversation: ConversationState, at now: Int64) -> MembersChange {
        let users = users.sortedOnce
        let members = conversation.members
        func roles(from old: MemberRole..., to new: MemberRole) -> [RoleChange] {
            users.filter { members.role(of: $0).map(old.contains) ?? false }.map { RoleChange(user: $0, role: new) }
        }
        var change: MembersChange =
            switch action {
            case .add: MembersChange(added: users.filter { !members.isCurrent($0) })
            case .promote: MembersChange(roles: roles(from: .member, to: .admin))
            case .demote: MembersChange(roles: roles(from: .admin, .owner, to: .member))
            case .remove: MembersChange(removed: users.filter(members.isCurrent))
            }
        if let heir = heir(after: users, in: conversation, at: now) {
            change.roles.removeAll { $0.user == heir }
            change.roles.insert(RoleChange(user: heir, role: .owner), at: change.roles.lowerBound { $0.user < heir })
        }
        return change
    }

    /// Returns who becomes the owner, if the change leaves none. Members who are silenced come last. Plain members
    /// never inherit a channel, which then has no owner until an operator promotes somebody.
    func heir(after users: [UserID], in conversation: ConversationState, at now: Int64) -> UserID? {
        let members = conversation.members
        let needsAdmin = isInheritedOnlyByAdmins(conversation)
        switch action {
        case .remove, .demote:
            guard users.contains(where: { members.role(of: $0) == .owner }) else { return nil }
            let barred = Set(users + unfitHeirs.guests)
            for passedOver in [unfitHeirs.lastResort + silenced(in: conversation, at: now), unfitHeirs.lastResort, []] {
                guard let next = members.successor(without: barred.union(passedOver)) else { continue }
                return needsAdmin && members.role(of: next) != .admin ? nil : next
            }
            return nil
        case .add, .promote:
            guard isByOperator, !members.hasOwner else { return nil }
            return needsAdmin && action == .add ? nil : users.first
        }
    }

    /// Returns the members who are not in `unfitHeirs`, in the order in which `heir` would choose them if one after the
    /// other were added there.
    func remainingHeirs(in conversation: ConversationState, at now: Int64) -> [UserID] {
        guard action == .remove || action == .demote else { return [] }
        let members = conversation.members
        let ranked = members.successors(without: Set(users + unfitHeirs.guests + unfitHeirs.lastResort))
        let last = Set(silenced(in: conversation, at: now))
        let heirs = last.isEmpty ? ranked : ranked.filter { !last.contains($0) } + ranked.filter(last.contains)
        return isInheritedOnlyByAdmins(conversation) ? Array(heirs.prefix { members.role(of: $0) == .admin }) : heirs
    }

    private func isInheritedOnlyByAdmins(_ conversation: ConversationState) -> Bool {
        revision >= 2 && conversation.type == .channel
    }

    private func silenced(in conversation: ConversationState, at now: Int64) -> [UserID] {
        conversation.access.restrictions.filter { revision < 3 || $0.isSilenced(at: now) }.map(\.user)
    }

    /// An admin may remove members and themselves. The owner may remove anybody.
    private func refusalOfRemoving(
        _ users: [UserID], by role: MemberRole, from conversation: ConversationState
    ) -> Rejection? {
        switch role {
        case .owner: nil
        case .member: .notAllowed
        case .admin:
            users.allSatisfy { $0 == actor || (conversation.members.role(of: $0) ?? .member) == .member }
                ? nil : .notAllowed
        }
    }

    /// Checks a promotion to admin or a demotion to member. There is only one owner, who hands over by leaving. Only an
    /// operator can demote the owner.
    private func refusalOfRole(
        _ users: [UserID], by role: MemberRole, in conversation: ConversationState, at now: Int64
    ) -> Rejection? {
        guard role == .owner else { return .notAllowed }
        for user in users {
            guard let present = conversation.members.role(of: user) else { return .notMember }
            guard action == .demote, present == .owner else { continue }
            // The owner of a group can be demoted only if somebody inherits it. A channel may be left without an owner.
            let mayStepDown = conversation.type == .channel || heir(after: users, in: conversation, at: now) != nil
            if !isByOperator || !mayStepDown { return .notAllowed }
        }
        return nil
    }
}
