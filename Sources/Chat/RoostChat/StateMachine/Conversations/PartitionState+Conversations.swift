internal import RoostModel

extension PartitionState {
    /// Counts only conversations that the user created, so that nobody can use up another's quota.
    func isAtConversationLimit(_ user: UserID) -> Bool {
        self[quotaOf: user].conversations >= limits.conversationsPerUser
    }

    /// A user's quota of members per partition, in full-size conversations. Each member takes space on every replica.
    private static let largestConversations = 16

    func mayGather(_ added: Int, in creator: UserID) -> Bool {
        self[quotaOf: creator].members + added <= limits.members * Self.largestConversations
    }

    mutating func openDirect(
        _ id: ConversationID, _ sender: UserID, _ peer: UserID, stamp: Int64, into output: inout ApplyOutput
    ) -> Int {
        let row = ConversationRow(
            id: id, type: sender == peer ? .self : .direct, name: nil, createdAt: stamp, creator: sender,
            parametersHash: CreateConversationCommand.directParametersHash, lastSeq: 0, lastSentAt: 0)
        defer { output.changes.append(.conversation(row)) }
        return open(row, owner: sender, others: sender == peer ? [] : [peer], into: &output)
    }

    mutating func open(
        _ row: ConversationRow, owner: UserID, others: [UserID], into output: inout ApplyOutput
    ) -> Int {
        let position = add(row)
        join(owner, role: .owner, at: position, into: &output)
        for user in others { join(user, role: .member, at: position, into: &output) }
        output.news.append((row.id, conversations[position].members.receivers))
        if row.type == .direct, let other = others.first {
            output.openedDirect.append(DirectSide(user: other, other: owner, isBlocking: false, isGone: false))
            output.openedDirect.append(DirectSide(user: owner, other: other, isBlocking: false, isGone: false))
        }
        return position
    }

    /// Returns its position. The caller writes the creator's quota.
    mutating func add(_ row: ConversationRow) -> Int {
        let position = conversations.insert(ConversationState(row), for: row.id)
        conversationCount += 1
        self[quotaOf: row.creator].conversations += 1
        return position
    }

    /// The command must name the user among its `entrants`.
    mutating func join(
        _ user: UserID, role: MemberRole, after seq: UInt64? = nil, at position: Int, into output: inout ApplyOutput
    ) {
        let isNew = !conversations[position].members.isCurrentOrFormer(user)
        let seq = seq ?? conversations[position].lastSeq
        conversations[position].members.join(user, role: role, after: seq)
        memberChanged(user, at: position, into: &output)
        guard isNew else { return }
        noteMembership(of: user, at: position)
        let creator = conversations[position].creator
        self[quotaOf: creator].members += 1
        output.changes.append(.quota(creator, self[quotaOf: creator]))
    }

    func refusal(ofAdding users: [UserID], by role: MemberRole, to conversation: ConversationState) -> Rejection? {
        guard !conversation.isDeleted else { return .unknownConversation }
        guard role != .member || conversation.access.rules.membersAdd else { return .notAllowed }
        guard !conversation.isClosed else { return .closed }
        let members = conversation.members
        let added = users.filter { !members.isCurrent($0) }
        if added.contains(where: { conversation.access[$0].isBanned }), !limits.planted.contains(.banIgnored) {
            return .banned
        }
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

    mutating func carryOut(
        _ change: MembersChange, by actor: UserID, at position: Int, stamp: Int64, into output: inout ApplyOutput
    ) {
        // Users join before the event and leave after it, so that both get it.
        for user in change.added { join(user, role: .member, at: position, into: &output) }
        announce(.members(change), by: actor, at: position, stamp: stamp, into: &output)
        let (id, isLarge) = (conversations[position].id, conversations[position].members.isLarge)
        output.news.append((id, isLarge ? change.users : conversations[position].members.receivers))
        leaveAndSetRoles(change, by: actor, at: position, into: &output)
    }

    mutating func leaveAndSetRoles(
        _ change: MembersChange, by actor: UserID, at position: Int, into output: inout ApplyOutput
    ) {
        for user in change.removed {
            conversations[position].members.leave(user, at: conversations[position].lastSeq)
            memberChanged(user, at: position, into: &output)
        }
        for new in change.roles {
            conversations[position].members.setRole(new.role, of: new.user)
            memberChanged(new.user, at: position, into: &output)
        }
        adjustAccess(to: change, by: actor, at: position, into: &output)
    }

    func memberChanged(_ user: UserID, at position: Int, into output: inout ApplyOutput) {
        guard let row = conversations[position].members.row(of: user) else { return }
        output.changes.append(.member(conversation: conversations[position].id, row))
    }
}

extension Array where Element: Comparable {
    var sortedOnce: [Element] {
        var once: [Element] = []
        for id in sorted() where once.last != id { once.append(id) }
        return once
    }
}
