package import RoostCore
package import RoostModel

/// Returns a page of what a user has in one partition and would lose by being removed from the team: memberships,
/// hooks, invites and scheduled messages.
package struct HoldingsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The most conversations on a page. Each must be loaded whole, because the partial view that is cached for one
    /// member has no invites.
    private static let conversationsPerPage: Int = 32

    package var user: UserID
    /// The page has the conversations whose ids are above this one. The first page also has the hooks, the invites to
    /// sign up and the scheduled messages, for which no conversation must be loaded.
    package var after: ConversationID?

    package init(of user: UserID, after: ConversationID?) {
        self.user = user
        self.after = after
    }

    static var tag: UInt8 { 76 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.after) }, Self.init(of:after:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<Holdings> {
        var ids: [ConversationID] = []
        replica.state.forEachConversation(of: user, where: { id in !id.isDerived && after.map { $0 < id } != false }) {
            ids.append($0.id)
        }
        let page = Array(ids.prefix(Self.conversationsPerPage))
        let next = ids.count > page.count ? page.last : nil
        return .load(.conversations(page, for: user)) { replica in
            let state = replica.state
            var held = Holdings(next: next)
            for id in page {
                guard let group = state.position(of: id).map({ state.conversations[$0] }) else { continue }
                held.invites += invites(to: id, in: replica)
                guard let role = group.members.role(of: user) else { continue }
                held.groups.append(GroupMembership(in: id, role: role, isOpen: group.isOpen))
            }
            guard after == nil else { return .answer(held) }
            held.invites += invites(to: nil, in: replica)
            held.hooks = state.incomingHooks.filter { $0.creator == user }
            held.scheduled = state.scheduledMessages(of: user).map(\.key)
            return .answer(held)
        }
    }

    private func invites(to conversation: ConversationID?, in replica: ReplicaView) -> [Holdings.HeldInvite] {
        replica.state.invites(to: conversation).filter { $0.creator == user && $0.admits(nil, at: replica.time) }
            .map { Holdings.HeldInvite(conversation: conversation, id: $0.id) }
    }
}

/// One page of what a user has in a partition.
package struct Holdings: Sendable, Equatable, WireRecord {
    package struct HeldInvite: Sendable, Equatable, WireRecord {
        /// The conversation to which the invite leads, or nil for an invite to sign up.
        var conversation: ConversationID?
        var id: InviteID

        package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.id) }, Self.init) }

        var revocation: Command {
            Command(ChangeInvitesCommand(of: conversation, by: ChangeMembersCommand.theOperator, .revoke(id)))
        }
    }

    package var groups: [GroupMembership] = []
    package var hooks: [IncomingHook] = []
    package var invites: [HeldInvite] = []
    package var scheduled: [ScheduledMessage.Key] = []
    /// The conversation after which the next page begins, or nil on the last page.
    package var next: ConversationID?

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.groups, $0.hooks, $0.invites, $0.scheduled, $0.next) },
            Self.init(groups:hooks:invites:scheduled:next:))
    }

    package func isEmpty(keepingHooks: Bool) -> Bool {
        groups.isEmpty && invites.isEmpty && scheduled.isEmpty && (keepingHooks || hooks.isEmpty)
    }
}
