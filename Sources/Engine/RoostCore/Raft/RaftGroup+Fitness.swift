/// Keeps leadership away from peers with a full disk or an incomplete log or state. Raft's safety does not depend on
/// it.
extension RaftGroup {
    /// The term of an entry, or nil if the log does not have it. Index and term identify an entry.
    package func term(at index: UInt64) -> UInt64? { log.term(at: index) }

    /// The disk is full. A leader transfers leadership. If no peer can take over, it stays leader to serve reads, but
    /// accepts no entries.
    mutating func storageFilled(_ now: UInt64, _ actions: inout [Action]) {
        isStorageFull = true
        if role == .leader {
            rouse(now)
            handOver(now, &actions)
        } else if role != .follower {
            becomeFollower(term: term, leader: nil, now, &actions)
        }
    }

    mutating func setFitness(_ isFit: Bool, _ now: UInt64, _ actions: inout [Action]) {
        guard isUnfit == isFit, !lacksState else { return }
        isUnfit = !isFit
        skippedElections = 0
        if isUnfit, role == .leader {
            rouse(now)
            handOver(now, &actions)
        }
    }

    mutating func setUnfit(_ nodes: [NodeID], _ now: UInt64, _ actions: inout [Action]) {
        unfitNodes = nodes
        // The leader's replica may have stopped, which a sleeping follower would not notice.
        if role == .follower, let leader, nodes.contains(leader.node) { wake(now, &actions) }
        if role == .leader, isStorageFull || isUnfit || isStorageSlow {
            rouse(now)
            handOver(now, &actions)
        }
    }

    /// Asks the best peer to campaign, at most once per election timeout. If that keeps failing, a leader with a full
    /// disk steps down, provided that a fit peer exists.
    mutating func handOver(_ now: UInt64, _ actions: inout [Action]) {
        guard role == .leader, isStorageFull || isUnfit || isOutpaced, transfer == nil, let target = bestTransferTarget
        else {
            handOvers = 0
            return
        }
        guard now >= handOverAt else { return }
        handOvers += 1
        handOverAt = now + options.electionTimeout
        if isStorageFull {
            // Its own log may have no room for what the transfer waits for.
            guard handOvers <= 2 else {
                handOvers = 0
                return becomeFollower(term: term, leader: nil, now, &actions)
            }
            actions.append(.send(.timeoutNow(term: term), to: target))
        } else {
            // The last entry may be one whose sync the target puts off.
            if isStorageSlow { appendNoop(now, &actions) }
            startTransfer(to: target, now, &actions)
        }
    }

    /// Whether to let the others campaign first. Somebody must, so it waits a few times only.
    mutating func letsOthersCampaign() -> Bool {
        guard isUnfit || isStorageSlow, skippedElections < 4, peers.contains(where: { isFit($0) }) else { return false }
        skippedElections += 1
        return true
    }

    func isFit(_ peer: RaftProgress) -> Bool {
        peer.isVoter && peer.isReachable && !unfitNodes.contains(peer.peer.node)
    }
}
