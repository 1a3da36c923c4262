package import RoostModel

/// Tells the members of conversations when one of them has a new profile or reveals their receipts. A leader keeps an
/// announcer for one Raft term.
///
/// The announcer works in order through the changes that the partition's `NewsJournal` has recorded. It handles a few
/// conversations in each step, because they may have to be loaded first.
package struct MemberAnnouncer: Sendable {
    /// A batch of the conversations in which one change must be announced.
    package struct Step: Sendable {
        package let conversations: [ConversationID]
        fileprivate let change: MemberChange
        package var user: UserID { change.user }
    }

    /// How many nanoseconds the leader pauses after a step, for each session that it has notified. Changes of the same
    /// user merge meanwhile, so nobody can keep the nodes busy by changing their name.
    private static let pausePerSession: UInt64 = 10_000

    /// The log index up to which every change has been announced, or is being announced.
    private var takenIndex: UInt64
    private var current: (change: MemberChange, conversations: ArraySlice<ConversationID>)?
    /// Whether a step is waiting for its conversations to be loaded, or the leader is pausing after a step.
    private var isBusy = false

    package init(after index: UInt64) { takenIndex = index }

    /// Returns the log index up to which all changes have been announced.
    package func toldIndex(_ state: PartitionState) -> UInt64 {
        if current != nil { return takenIndex - 1 }
        return state.news.members.latest > takenIndex ? takenIndex : state.appliedIndex
    }

    /// Returns whether the journal has forgotten changes before they were announced.
    package func hasFallenBehind(_ state: PartitionState) -> Bool { takenIndex < state.news.members.floor }

    /// Returns the next step, if one is due. The caller must call `resume` afterwards.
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

    /// Performs a step whose conversations are cached. Returns for how many nanoseconds the leader must pause.
    package mutating func take(_ step: Step, _ state: PartitionState, into output: inout StreamOutput) -> UInt64 {
        current?.conversations.removeFirst(step.conversations.count)
        if current?.conversations.isEmpty == true { current = nil }
        var told: Set<UserID> = [step.user]
        var sessions = 0
        for id in step.conversations where !state.isHuge(id) {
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
        return UInt64(sessions) * Self.pausePerSession
    }

    /// Ends the pause. If the last step was not performed, `nextStep` returns it again.
    package mutating func resume() { isBusy = false }
}

extension ConversationState {
    /// Returns whether a member whose history begins after `seq` is told of the user's profile. Guests may see no other
    /// profiles. A user who never was a member has posted through an incoming webhook, and is shown too.
    func shows(_ user: UserID, after seq: UInt64) -> Bool {
        wasMember(user, after: seq) || !members.isCurrentOrFormer(user)
    }
}
