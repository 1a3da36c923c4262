/// Membership, one peer at a time (Ongaro 2014, 4.1 and 4.2): a configuration is in force once it is in the log.
extension RaftGroup {
    /// The index of the new configuration's entry. It holds once that is committed.
    package mutating func changeMembership(
        _ change: MembershipChange, now: UInt64, into actions: inout [Action]
    ) -> Result<UInt64, MembershipRefusal> {
        guard takesEntries else { return .failure(.notLeader) }
        guard commitIndex >= termStart, commitIndex >= log.configurationIndex else { return .failure(.notReady) }
        var next = configuration
        if let refusal = apply(change, to: &next) { return .failure(refusal) }
        rouse(now)
        let entry = RaftEntry(index: log.lastIndex + 1, term: term, kind: .configuration, payload: next.encoded)
        log.addConfiguration(of: entry)
        adoptConfiguration(now)
        appendAsLeader([entry], now, &actions)
        actions.append(.membershipChanged(next))
        finish(now, &actions)
        return .success(entry.index)
    }

    private func apply(_ change: MembershipChange, to next: inout RaftConfiguration) -> MembershipRefusal? {
        switch change {
        case .addLearner(let peer):
            guard !next.voters.contains(peer), !next.learners.contains(peer), !next.tombstones.contains(peer) else {
                return .invalid
            }
            next = RaftConfiguration(
                voters: next.voters, learners: next.learners + [peer], tombstones: next.tombstones)
        case .promote(let peer):
            guard next.learners.contains(peer), let position = position(of: peer) else { return .invalid }
            guard peers[position].canCommit, log.lastIndex - peers[position].match <= options.promotionLag else {
                return .notCaughtUp
            }
            next = RaftConfiguration(
                voters: next.voters + [peer], learners: next.learners.filter { $0 != peer },
                tombstones: next.tombstones)
        case .remove(let peer), .giveUp(let peer):
            if peer == me { return .isLeader }
            let isVoter = next.voters.contains(peer)
            let isGivenUp = if case .giveUp = change { true } else { false }
            // An abandoned peer may never have been a member, if the entry that added it was lost.
            guard isVoter || isGivenUp || next.learners.contains(peer), next.voters != [peer],
                !next.tombstones.contains(peer), next.tombstones.count < options.maxTombstones
            else { return .invalid }
            let left = next.voters.filter { $0 != peer }
            guard !isVoter || reachesMajority(of: left) else { return .tooFewLeft }
            // A learner never voted, so it may return: the leader may have removed it on outdated information.
            let isBuried = (isVoter || isGivenUp) && !options.planted.contains(.tombstonesForgotten)
            next = RaftConfiguration(
                voters: left, learners: next.learners.filter { $0 != peer },
                tombstones: next.tombstones + (isBuried ? [peer] : []))
        }
        return nil
    }

    private func reachesMajority(of voters: [RaftPeer]) -> Bool {
        let reached = voters.count { voter in
            voter == me || position(of: voter).map { peers[$0].canCommit } == true
        }
        return reached * 2 > voters.count
    }

    /// Whether a committed entry has removed the peer. An uncommitted removal may still be overwritten.
    package func isTombstone(_ peer: RaftPeer) -> Bool {
        log.configuration(at: commitIndex)?.configuration.tombstones.contains(peer) ?? false
    }

    /// Brings what is derived from the configuration in line with the one now in force.
    mutating func adoptConfiguration(_ now: UInt64 = 0) {
        let current = configuration
        isVoter = current.voters.contains(me)
        var next: [RaftProgress] = []
        for (members, isVoter) in [(current.voters, true), (current.learners, false)] {
            for peer in members where peer != me {
                var progress: RaftProgress
                if let position = position(of: peer) {
                    progress = peers[position]
                    progress.isVoter = isVoter
                } else {
                    progress = RaftProgress(peer: peer, isVoter: isVoter)
                    progress.isReachable = !unreachable.contains(peer.node)
                    if role == .leader { progress.reset(lastIndex: log.lastIndex, now: now) }
                }
                next.append(progress)
            }
        }
        peers = next.sorted { $0.peer < $1.peer }
        if role == .leader, !peers.isEmpty, heartbeatDeadline == nil {
            heartbeatDeadline = options.nextHeartbeat(after: now)
        }
        // No longer a voter: it cannot win.
        if !isVoter, role == .preCandidate || role == .candidate { role = .follower }
    }

    /// All other members as this peer sees them; `matchIndex` is 0 unless it leads.
    package var peerStatus: [PeerStatus] {
        peers.map {
            PeerStatus(
                peer: $0.peer, isVoter: $0.isVoter, isReachable: $0.isReachable,
                matchIndex: role == .leader ? $0.match : 0, lacksState: role == .leader && $0.lacksState)
        }
    }
}
