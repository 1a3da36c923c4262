import RoostModel

/// A heavy conversation stays cached until its members' views are renewed.
struct LeavingConversation {
    let id: ConversationID
    let changedAt: UInt64
    /// The views are renewed up to this member.
    var last: UserID?
}

extension PartitionState {
    /// Looking for a member's view takes about this fraction of the time of reading a row, or of renewing the view.
    private static let membersARow = 16

    /// An estimate.
    package var cachedBytes: Int {
        users.measure() + conversations.measure() + quotas.measure() + memberships.measure()
    }

    /// Those in the cache. It takes long to free them.
    package var heavyConversations: [ConversationState] { conversations.values.filter(isHeavy) }

    func isHeavy(_ conversation: ConversationState) -> Bool { conversation.rowCount > limits.rowsAtOnce }
    func isHeavy(_ id: ConversationID) -> Bool { position(of: id).map { isHeavy(conversations[$0]) } ?? false }

    /// Looks at a sixteenth of the cache, and evicts what is written and was not used lately. Heavy conversations are
    /// left to `evictHeavy`.
    package mutating func evict() {
        guard source != nil else { return }
        let written = limits.planted.contains(.evictsUnwritten) ? .max : durableIndex
        var forgotten = forgottenIndex
        var leaving = leaving
        func forget(_ changedAt: UInt64) -> Bool {
            forgotten = max(forgotten, changedAt)
            return true
        }
        users.sweep(written: written) { forget($1) }
        quotas.sweep(written: written) { forget($1) }
        memberships.sweep(written: written) { _, _ in true }
        conversations.sweep(written: written) { conversation, changedAt in
            guard isHeavy(conversation) else {
                if changedAt > 0 { _ = renewViews(of: conversation, after: nil, rows: .max) }
                return forget(changedAt)
            }
            if !leaving.contains(where: { $0.id == conversation.id }) {
                leaving.append(LeavingConversation(id: conversation.id, changedAt: changedAt))
            }
            return false
        }
        (forgottenIndex, self.leaving) = (forgotten, leaving)
    }

    package var hasHeavyToEvict: Bool { !leaving.isEmpty }

    /// Takes a step towards evicting the next heavy conversation, and returns it after the last. One that is used
    /// meanwhile stays.
    package mutating func evictHeavy() -> ConversationState? {
        guard !leaving.isEmpty else { return nil }
        var next = leaving.removeFirst()
        guard let position = conversations.peek(next.id), conversations.idleSince(position) == next.changedAt else {
            return nil
        }
        if next.changedAt > 0 {
            next.last = renewViews(of: conversations[position], after: next.last, rows: limits.rowsAtOnce)
        }
        guard next.last == nil else {
            leaving.insert(next, at: 0)
            return nil
        }
        forgottenIndex = max(forgottenIndex, next.changedAt)
        return conversations.evict(position)
    }

    /// Works for about as long as reading `rows` takes. Returns the last member that it got to, or nil at the end.
    private func renewViews(of conversation: ConversationState, after last: UserID?, rows: Int) -> UserID? {
        var work = 0
        return conversation.members.visit(since: 0, after: last) { user in
            work += 1
            if let list = memberships.peek(user) {
                memberships.refresh(list) { $0.set(conversation.view(for: user)) }
                work += Self.membersARow
            }
            return work / Self.membersARow < rows
        }
    }
}
