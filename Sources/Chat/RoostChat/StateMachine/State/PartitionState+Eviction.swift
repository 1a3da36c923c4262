import RoostModel

/// A heavy conversation that is being evicted from the cache. *Heavy* means that it has too many rows to handle in one
/// step.
///
/// Each member's list of conversations has a *view* of the conversation, which is a copy with only that member's data.
/// The conversation stays cached until those views are brought up to date.
struct LeavingConversation {
    let id: ConversationID
    let changedAt: UInt64
    /// The last member whose view is up to date.
    var last: UserID?
}

extension PartitionState {
    /// Looking for the views of this many members takes about as long as reading one row, or as renewing one view.
    private static let membersARow = 16

    /// An estimate of the memory that the cached rows take.
    package var cachedBytes: Int {
        users.measure() + conversations.measure() + quotas.measure() + memberships.measure()
    }

    /// The heavy conversations in the cache. Freeing them takes a long time.
    package var heavyConversations: [ConversationState] { conversations.values.filter(isHeavy) }

    func isHeavy(_ conversation: ConversationState) -> Bool { conversation.rowCount > limits.rowsAtOnce }
    func isHeavy(_ id: ConversationID) -> Bool { position(of: id).map { isHeavy(conversations[$0]) } ?? false }

    /// Looks at a sixteenth of the cache, and evicts the values that are already on disk and were not used lately.
    /// Heavy conversations are left to `evictHeavy`.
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
        forgottenIndex = forgotten
        self.leaving = leaving
    }

    package var hasHeavyToEvict: Bool { !leaving.isEmpty }

    /// Takes one step towards evicting the next heavy conversation, and returns the conversation after the last step. A
    /// conversation that is used in the meantime stays cached.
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

    /// Renews the views of the members after `last`, for about as long as it takes to read `rows` rows. Returns the
    /// last member that it reached, or nil if no members are left.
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
