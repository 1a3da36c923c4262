internal import RoostModel

extension PartitionState {
    mutating func createConversation(
        _ command: CreateConversationCommand, stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        if let answer = answer(toCreating: command) { return answer }
        // A direct conversation is named after its members, so that nobody can call one "Support".
        let isNamed = command.type == .group || command.type == .channel
        let row = ConversationRow(
            id: command.id, type: command.type, name: isNamed ? command.name : nil, createdAt: stamp,
            creator: command.creator, parametersHash: parametersHash(of: command), lastSeq: 0, lastSentAt: 0)
        let position = open(row, owner: command.creator, others: otherMembers(of: command), into: &output)
        output.changes.append(.conversation(conversations[position].row))
        return .conversation(shown(conversations[position], to: command.creator))
    }

    func answer(toCreating command: CreateConversationCommand) -> CommandResult? {
        let others = otherMembers(of: command)
        switch command.type {
        case .direct, .self:
            let peer = others.first ?? command.creator
            guard others.count == (command.type == .direct ? 1 : 0),
                command.id == ConversationID(direct: command.creator, peer)
            else { return .rejected(.invalid) }
        case .group, .channel:
            // A group must not take the id of two users' direct conversation.
            if command.id.isDerived { return .rejected(.invalid) }
        }
        if let position = position(of: command.id) {
            let present = conversations[position]
            let same = present.type == command.type && present.parametersHash == parametersHash(of: command)
            guard same else { return .rejected(.conflict) }
            // A creator who has left gets no more than any other former member.
            return present.members.isCurrent(command.creator)
                ? .conversation(shown(present, to: command.creator)) : .rejected(.notMember)
        }
        if let name = command.name, name.utf8.count > limits.nameBytes { return .rejected(.invalid) }
        if others.count + 1 > limits.members || isAtConversationLimit(command.creator)
            || !mayGather(others.count + 1, in: command.creator)
        {
            return .rejected(.limitExceeded)
        }
        return nil
    }

    /// Counts only conversations that the user created, so that nobody can use up another's quota.
    func isAtConversationLimit(_ user: UserID) -> Bool {
        self[quotaOf: user].conversations >= limits.conversationsPerUser
    }

    /// A user's quota of members per partition, in full-size conversations. Each member takes space on every replica.
    private static let largestConversations = 16

    func mayGather(_ added: Int, in creator: UserID) -> Bool {
        self[quotaOf: creator].members + added <= limits.members * Self.largestConversations
    }

    /// The caller writes the conversation's row, once it has what else the entry changes in it.
    mutating func openDirect(
        _ id: ConversationID, _ sender: UserID, _ peer: UserID, stamp: Int64, into output: inout ApplyOutput
    ) -> Int {
        let row = ConversationRow(
            id: id, type: sender == peer ? .self : .direct, name: nil, createdAt: stamp, creator: sender,
            parametersHash: PartitionState.directParametersHash, lastSeq: 0, lastSentAt: 0)
        return open(row, owner: sender, others: sender == peer ? [] : [peer], into: &output)
    }

    private mutating func open(
        _ row: ConversationRow, owner: UserID, others: [UserID], into output: inout ApplyOutput
    ) -> Int {
        let position = add(row)
        join(owner, role: .owner, at: position, into: &output)
        for user in others { join(user, role: .member, at: position, into: &output) }
        output.news.append((row.id, conversations[position].members.receivers))
        return position
    }

    /// Returns its position. The caller writes the creator's quota.
    mutating func add(_ row: ConversationRow) -> Int {
        let position = conversations.insert(ConversationState(row), for: row.id)
        conversationCount += 1
        self[quotaOf: row.creator].conversations += 1
        return position
    }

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

    func memberChanged(_ user: UserID, at position: Int, into output: inout ApplyOutput) {
        guard let row = conversations[position].members.row(of: user) else { return }
        output.changes.append(.member(conversation: conversations[position].id, row))
    }

    /// The command's members, sorted and without duplicates, even if the proposer did not ensure that.
    private func otherMembers(of command: CreateConversationCommand) -> [UserID] {
        sortedOnce(command.members.filter { $0 != command.creator })
    }

    func sortedOnce(_ users: [UserID]) -> [UserID] {
        var once: [UserID] = []
        for user in users.sorted() where once.last != user { once.append(user) }
        return once
    }

    /// A direct or self conversation has no parameters that could conflict: creator and name don't matter.
    private static var directParametersHash: UInt64 { 0 }

    private func parametersHash(of command: CreateConversationCommand) -> UInt64 {
        guard command.type == .group || command.type == .channel else { return Self.directParametersHash }
        var hash = StableHash.mix(UInt64(command.type.rawValue))
        hash = StableHash.mix(hash ^ (command.name.map { StableHash.of($0) | 1 } ?? 0))
        hash = StableHash.mix(hash ^ StableHash.of(command.creator.uuid))
        for user in otherMembers(of: command) { hash = StableHash.mix(hash ^ StableHash.of(user.uuid)) }
        return hash
    }
}
