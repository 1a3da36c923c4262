public import RoostCore
package import RoostModel

/// Bans, unbans or silences users in a conversation. It applies to all of the users or to none. An admin may restrict
/// plain members and non-members, and the owner may restrict anybody but themselves.
package struct RestrictCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var actor: UserID
    package var users: [UserID]
    package var restriction: Restriction
    /// When a silence ends, in microseconds since 1970. A time in the past lifts the silence.
    package var until: Int64
    /// The version of the rules by which the command is applied. A ban removes members with the same revision of
    /// `ChangeMembersCommand`. From revision 3 on, it also deletes the invites of banned users who had already left.
    package var revision: UInt16 = 3
    package var rights: OpenGroupRights = .membership

    package init(
        conversation: ConversationID, actor: UserID, users: [UserID], _ restriction: Restriction,
        until: Int64 = Restraint.indefinitely
    ) {
        self.conversation = conversation
        self.actor = actor
        self.users = users
        self.restriction = restriction
        self.until = until
    }

    package static let tag = CommandTag(143, "restrict")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [(3, CommandTag(188, "restrict3"))]
    static var firstRevision: UInt16 { 2 }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, actor) }
    package var extendedConversation: ConversationID? { restriction == .ban ? conversation : nil }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.actor, $0.users, $0.restriction, $0.until) }, Self.init)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let refusal = state.refusal(ofManaging: conversation, by: actor, with: rights) { return .rejected(refusal) }
        guard let position = state.position(of: conversation), !users.isEmpty else { return .rejected(.invalid) }
        let users = users.sortedOnce
        guard mayRestrict(in: state.conversations[position]) else { return .rejected(.notAllowed) }
        let now = state.time(at: stamp)
        let changed = users.map { applied(to: state.conversations[position].access[$0], at: now) }
        guard makeRoom(for: changed, in: &state, at: position, now: now, into: &output) else {
            return .rejected(.limitExceeded)
        }
        for restraint in changed { state.write(restraint, at: position, into: &output) }
        if restriction == .ban {
            if revision >= 3 { state.deleteInvitesOfBannedUsers(at: position, into: &output) }
            var removal = ChangeMembersCommand(conversation: conversation, actor: actor, users: users, action: .remove)
            removal.rights = rights
            return removal.revised(for: revision).apply(to: &state, stamp: stamp, into: &output)
        }
        output.news.append((conversation, users.filter(state.conversations[position].members.isCurrent)))
        return .done
    }

    private func mayRestrict(in conversation: ConversationState) -> Bool {
        let isOwner = conversation.role(ofActor: actor) == .owner
        return users.allSatisfy { $0 != actor && (isOwner || conversation.members.role(of: $0) ?? .member == .member) }
    }

    private func applied(to restraint: Restraint, at now: Int64) -> Restraint {
        var restraint = restraint
        switch restriction {
        case .ban: restraint.isBanned = true
        case .unban:
            restraint.isBanned = false
            restraint.silencedUntil = nil
        case .silence: restraint.silencedUntil = until > now ? until : nil
        }
        return restraint
    }

    /// Returns whether the changed restraints fit within the conversation's limit. Near the limit, it drops the
    /// silences that have ended.
    private func makeRoom(
        for changed: [Restraint], in state: inout PartitionState, at position: Int, now: Int64,
        into output: inout ApplyOutput
    ) -> Bool {
        let access = state.conversations[position].access
        let added = changed.count { $0.isRestriction && !access[$0.user].isRestriction }
        guard added > 0, access.restraints.count + added > Restraint.maxRestrictions else { return true }
        var count = added
        let named = Set(users)
        for restraint in access.restrictions {
            if restraint.isBanned || restraint.isSilenced(at: now) || named.contains(restraint.user) {
                count += 1
            } else {
                state.write(Restraint(of: restraint.user, wroteAt: restraint.wroteAt), at: position, into: &output)
            }
        }
        return count <= Restraint.maxRestrictions
    }
}

extension Restriction: WireTag {}

/// Reads a page of the users who are banned or silenced now, sorted by user. Only the owner and admins may read it.
package struct RestrictionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID
    package var after: UserID?
    package var limit: UInt32
    package var rights: OpenGroupRights = .membership

    package init(of conversation: ConversationID, for viewer: UserID, after: UserID?, limit: UInt32) {
        self.conversation = conversation
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    static var tag: UInt8 { 143 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: viewer) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.viewer, $0.after, $0.limit) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[Restraint]> {
        let state = replica.state
        if let refusal = state.refusal(ofManaging: conversation, by: viewer, with: rights) { return .refuse(refusal) }
        let all = state.position(of: conversation).map { state.conversations[$0].access.restrictions } ?? []
        let page = all[all.lowerBound { $0.user <= after ?? .everybody }...].compactMap { stored -> Restraint? in
            let until = stored.isSilenced(at: replica.time) ? stored.silencedUntil : nil
            let shown = Restraint(of: stored.user, isBanned: stored.isBanned, silencedUntil: until)
            return shown.isRestriction ? shown : nil
        }
        return .answer(Array(page.prefix(min(Int(limit), ReadLimits.members))))
    }
}
