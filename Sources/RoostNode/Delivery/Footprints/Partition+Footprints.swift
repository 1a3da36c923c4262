import RoostChat
import RoostCore
import RoostModel

/// Sees to it that a footprint is noted before a membership, and that sessions hear of it.
extension Partition {
    /// Every proposal passes here on its way into the log. True if it is not to be gathered now.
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

    /// For users whose home this is.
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
