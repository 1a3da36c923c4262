import RoostChat
import RoostCore
import RoostModel

/// Maintains footprints. A user's *footprint* is the set of partitions in which they are or were a member, and is
/// stored with their account. A leader adds its partition there before it makes the user a member, and the leader of
/// the account's partition tells the user's sessions.
extension Partition {
    /// Checks each proposal on its way into the log. Returns true if the proposal must not be appended now, because it
    /// waits for footprints to be updated or has been refused.
    func holdsBack(_ proposal: ProposalTable.Gathered, _ command: Command) -> Bool {
        let newcomers = inPlace(&state) { $0.newcomers(by: command) }
        guard !newcomers.isEmpty || !inPlace(&proposals, { $0.held.isEmpty }), let conversation = command.conversation,
            proposals.held.blocks(conversation) || !newcomers.isEmpty
        else { return false }
        if isPlanted(.footprintNotedLate) {
            schedule(afterMilliseconds: 300) { $0.note(newcomers) { _, _ in } }
            return false
        }
        if proposals.held.isFull {
            refuse(proposal.origin)
        } else if proposals.held.add(.init(proposal: proposal, newcomers: newcomers), in: conversation) {
            beginRound(in: conversation)
        }
        return true
    }

    private func beginRound(in conversation: ConversationID) {
        let asked = proposals.held.newcomers(in: conversation)
        guard !asked.isEmpty else { return }
        note(asked) { partition, failed in
            let (ready, refused) = partition.proposals.held.endRound(in: conversation, of: Set(asked), failed: failed)
            for proposal in ready { partition.gather(proposal) }
            for origin in refused { partition.refuse(origin) }
            partition.beginRound(in: conversation)
        }
    }

    private func note(_ users: [UserID], _ done: @escaping @Sendable (isolated Partition, Set<UserID>) -> Void) {
        node.onCore {
            $0.leaders.note(self.id, for: users) { [handle = self.handle] failed in handle.onCore { done($0, failed) } }
        }
    }

    /// Sends the users' footprints to the nodes that have sessions of theirs. The users' accounts are in this
    /// partition.
    func tellFootprints(of users: [UserID]) {
        guard isLeader, !users.isEmpty else { return }
        let subscriptions = subscriptions
        let partition = id
        let term = raft.term
        let found = inPlace(&state) { subscriptions.footprints(of: users, $0) }
        for (target, footprints) in found where !abandonsDistrusted() {
            node.onCore {
                let position = $0.subscriptions.advance(partition, to: target)
                let news = FootprintNews(partition: partition, term: term, position: position, footprints: footprints)
                $0.links.send(stream: .footprints([news]), to: target)
            }
        }
    }
}
