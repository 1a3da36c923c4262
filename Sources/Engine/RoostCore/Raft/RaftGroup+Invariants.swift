extension RaftGroup {
    /// The invariants that are cheap enough for production. Runs at the end of every call, before its write is issued.
    mutating func checkProgress() {
        if commitIndex < checked.commitIndex {
            breach = breach ?? "the commit index went back from \(checked.commitIndex) to \(commitIndex)"
        } else if commitIndex > log.lastIndex {
            breach = breach ?? "the commit index \(commitIndex) is beyond the log's end \(log.lastIndex)"
        } else if term < checked.term {
            breach = breach ?? "the term went back from \(checked.term) to \(term)"
        } else if let index = outbox.firstStagedIndex, index <= checked.commitIndex {
            breach = breach ?? "the committed entry \(index) was about to be overwritten"
        }
        checked = (term, commitIndex)
    }

    /// Returns one line per violated invariant. For tests and simulations: it walks the cache.
    /// - Parameter allowsTwoHistories: true where disks may have gone back in time, so that rivals are no sign of a bug.
    package func checkInvariants(allowsTwoHistories: Bool = false) -> [String] {
        var found = log.checkInvariants()
        func demand(_ holds: Bool, _ text: @autoclosure () -> String) {
            if !holds { found.append(text()) }
        }
        found += [fault, breach, allowsTwoHistories ? nil : divergence].compactMap(\.self)
        demand(commitIndex <= log.lastIndex, "committed \(commitIndex) beyond the end \(log.lastIndex)")
        demand(lacksState || appliedIndex <= min(commitIndex, log.persisted), "handed out \(appliedIndex) too early")
        demand(log.baseIndex <= min(appliedIndex, commitIndex), "compacted \(log.baseIndex) too early")
        demand(log.lastTerm <= term, "an entry of term \(log.lastTerm) in term \(term)")
        demand((role == .leader) == (leader == me), "role and leader differ")
        demand(role != .candidate && role != .leader || hardState.vote == me, "campaigns without its own vote")
        demand(role == .follower || isVoter || role == .leader, "a learner campaigns")
        demand(role == .leader || reads.isEmpty && transfer == nil && heartbeatDeadline == nil, "a follower leads on")
        demand(role != .leader || electionDeadline == nil, "a leader waits for an election")
        demand(!isHibernating || electionDeadline == nil, "asleep with an election timer")
        demand(!isHibernating || reads.isEmpty == (heartbeatDeadline == nil), "asleep, and the timer is not for reads")
        let members = (configuration.voters + configuration.learners).filter { $0 != me }.sorted()
        demand(peers.map(\.peer) == members, "peers differ from the configuration")
        guard role == .leader else { return found }
        demand(isHibernating || peers.isEmpty || heartbeatDeadline != nil, "a leader without heartbeats")
        for peer in peers {
            demand(peer.stored < peer.next && peer.next <= log.lastIndex + 1, "next of \(peer.peer.node) is off")
            demand(peer.inflight.count <= options.maxInflightAppends, "too much on its way to \(peer.peer.node)")
        }
        return found
    }
}
