package import RoostModel

/// Tells the members of conversations when one of them has a new profile or reveals their receipts. It lasts for one term,
/// and works through the journal in order, a part at a time, because the conversations may have to be loaded first.
package struct MemberAnnouncer: Sendable {
    /// Some conversations of one change.
    package struct Step: Sendable {
        package let conversations: [ConversationID]
        fileprivate let change: MemberChange
        package var user: UserID { change.user }
    }

    /// After a step, the leader rests so many nanoseconds for each session that it has told. Changes of the same user
    /// merge meanwhile, so nobody can keep the nodes busy by changing their name.
    private static let restForSession: UInt64 = 10_000

    /// Every change up to this index has been told, or is the current one.
    private var takenIndex: UInt64
    private var current: (change: MemberChange, conversations: ArraySlice<ConversationID>)?
    /// A step waits for its conversations, or the leader rests.
    private var isBusy = false

    package init(after index: UInt64) { takenIndex = index }

    /// Returns the index up to which all changes have been told.
    package func toldIndex(_ state: PartitionState) -> UInt64 {
        if current != nil { return takenIndex - 1 }
        return state.news.members.latest > takenIndex ? takenIndex : state.appliedIndex
    }

    /// Whether the journal has forgotten changes before they were told.
    package func hasFallenBehind(_ state: PartitionState) -> Bool { takenIndex < state.news.members.floor }

    /// Returns the next step, if one is due. `resume` must follow it.
    package mutating func nextStep(_ state: PartitionState) -> Step? {
        guard !isBusy else { return nil }
        if current == nil, let next = state.news.members.after(takenIndex).first {
            current = (next.key, next.value[...])
            takenIndex = next.index
        }
        guard let current else { return nil }
        isBusy = true
        return Step(
            conversations: Array(current.conversations.prefix(ReadLimits.conversations)), change: current.change)
    }

    /// Takes a step whose conversations are cached. Returns the nanoseconds to rest.
    package mutating func take(_ step: Step, _ state: PartitionState, into output: inout StreamOutput) -> UInt64 {
        current?.conversations.removeFirst(step.conversations.count)
        if current?.conversations.isEmpty == true { current = nil }
        var told: Set<UserID> = [step.user]
        var sessions = 0
        for id in step.conversations where !state.isLarge(id) {
            let members = state.members(of: id)
            switch step.change.part {
            case .profile:
                let viewers = members.filter { !output.subscriptions.subscribers(of: $0).isEmpty }.filter { viewer in
                    state.viewing(id, as: nil) { $0.shows(step.user, after: $0.historyStart(for: viewer)) } == true
                }
                let listeners = output.listeners(viewers.filter { told.insert($0).inserted })
                output.tell(listeners, .profile(step.user), in: id)
                sessions += listeners.count
            case .receipts:
                let listeners = output.listeners(members)
                output.tell(listeners, .receipts(needsFocus: false), in: id)
                sessions += listeners.count
            }
        }
        return UInt64(sessions) * Self.restForSession
    }

    /// The rest is over. A step that was not taken comes again.
    package mutating func resume() { isBusy = false }
}

extension ConversationState {
    /// Whether a member whose history begins after the seq is told of the user's profile. Guests may see no more than this.
    /// A user who never was a member has posted through a hook.
    func shows(_ user: UserID, after seq: UInt64) -> Bool {
        wasMember(user, after: seq) || !members.isCurrentOrFormer(user)
    }
}
