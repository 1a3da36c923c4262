package import RoostModel

/// Accounts, conversations and quotas are loaded from the tables when they are needed. No answer depends on what is
/// cached: see docs/internals/decisions/0004-state-is-a-cache.md.
extension PartitionState {
    // MARK: Loading on a miss

    /// The conversation's place in `conversations`, until one is evicted.
    func position(of conversation: ConversationID) -> Int? {
        if let position = conversations.find(conversation) { return position }
        if !conversations.knows(conversation) { load(StateRequest(conversations: [conversation])) }
        return conversations.find(conversation)
    }

    subscript(user user: UserID) -> AccountState {
        get { users[position(ofUser: user)] }
        _modify { yield &users[position(ofUser: user)] }
    }

    private func position(ofUser user: UserID) -> Int {
        if let position = users.find(user) { return position }
        load(StateRequest(accounts: [user]))
        return users.insert(AccountState(), for: user)
    }

    subscript(quotaOf user: UserID) -> Quota {
        get { quotas[position(ofQuota: user)] }
        set { quotas[position(ofQuota: user)] = newValue }
    }

    private func position(ofQuota user: UserID) -> Int {
        if let position = quotas.find(user) { return position }
        load(StateRequest(quotas: [user]))
        return quotas.insert(Quota(), for: user)
    }

    func load(_ request: StateRequest) {
        guard let rows = source?.rows(for: request) else { return }
        insert(rows) { unwrittenJoins.keys.compactMap(conversations.peek) }
    }

    /// - Parameter newer: the positions of conversations that may have members whom the rows lack.
    private func insert(_ rows: StateRows, newer: () -> [Int]) {
        for (user, account) in rows.accounts { users.insert(account, for: user) }
        for (user, quota) in rows.quotas { quotas.insert(quota, for: user) }
        for (id, conversation) in rows.conversations {
            if let conversation {
                conversations.insert(withoutDropped(conversation), for: id)
            } else {
                conversations.noteAbsent(id)
            }
        }
        for (user, var list) in rows.memberships {
            if !unwrittenDrops.isEmpty { list.views = list.views.map(withoutDropped) }
            for position in newer() where conversations[position].members.isCurrentOrFormer(user) {
                list.set(conversations[position].view(for: user))
            }
            // Most users have no conversation in most partitions.
            if list.views.isEmpty { memberships.noteAbsent(user) } else { memberships.insert(list, for: user) }
        }
    }

    func withoutDropped(_ stored: ConversationState) -> ConversationState {
        var conversation = stored
        for drop in unwrittenDrops { conversation.dropCursors(of: drop.devices) }
        return conversation
    }

    // MARK: Loading ahead

    package func isCached(_ conversation: ConversationID) -> Bool { conversations.knows(conversation) }
    package func isCached(account user: UserID) -> Bool { users.knows(user) }

    /// False if the conversation is heavy and not cached.
    package func loadIfLight(_ id: ConversationID) -> Bool {
        if conversations.find(id) != nil || conversations.knows(id) { return true }
        guard !conversations.isKnownAsHeavy(id) else { return false }
        guard let rows = source?.rows(for: StateRequest(conversations: [id], rowLimit: limits.rowsAtOnce)) else {
            return true
        }
        insert(rows) { [] }
        if rows.conversations.isEmpty { conversations.noteHeavy(id) }
        return !rows.conversations.isEmpty
    }

    /// Loads the conversations that the command looks at, until `rowsAtOnce` have been read since `rowsRead` was
    /// `start`. Returns those that the caller should read on another thread, and its accounts that are not cached.
    package func prepare(for command: Command, since start: Int) -> StateRequest {
        func isLeft(_ id: ConversationID) -> Bool {
            conversations.find(id) == nil && !isCached(id) && (rowsRead - start > limits.rowsAtOnce || !loadIfLight(id))
        }
        return switch command {
        case .send(let send): StateRequest(conversations: isLeft(send.conversation) ? [send.conversation] : [])
        case .other(let command):
            StateRequest(
                accounts: command.accounts.filter { users.find($0) == nil },
                conversations: command.conversations.filter(isLeft).sortedOnce)
        }
    }

    /// The part of a request that the caller should read on another thread and `adopt`.
    package func missing(of request: StateRequest) -> StateRequest {
        // Each list may be short, but those of many users would hold up the caller's thread.
        let isOfMany = request.memberships.count > 1 && source != nil
        return StateRequest(
            accounts: request.accounts.filter { users.find($0) == nil },
            conversations: request.conversations.filter { conversations.find($0) == nil && !isCached($0) },
            memberships: request.memberships.filter { isOfMany ? !memberships.knows($0) : !loadFewMemberships(of: $0) })
    }

    /// Caches rows that were read while the tables were at `index`. False if they may be out of date.
    package func adopt(_ rows: StateRows, asOf index: UInt64) -> Bool {
        guard index >= forgottenIndex else { return false }
        insert(rows) { conversations.positions(changedAfter: index) }
        return true
    }

    /// The rows of all entries up to `index` are in the tables, which are asked for them from now on.
    package mutating func stateDurable(through index: UInt64) {
        pending.forget(through: index)
        durableIndex = max(durableIndex, index)
        if !unwrittenJoins.isEmpty { unwrittenJoins = unwrittenJoins.filter { $0.value > index } }
        while let drop = unwrittenDrops.first, drop.index <= index {
            forgottenIndex = max(forgottenIndex, drop.index)
            unwrittenDrops.removeFirst()
        }
    }
}
