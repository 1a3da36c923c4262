internal import NIOCore

/// Membership, one peer at a time (Ongaro 2014, 4.1 and 4.2): a configuration is in force once it is in the log.
///
/// A configuration that cannot commit can never be changed again. So before the voters change, the leader appends an
/// empty entry, and a majority of the new voters must confirm it in good time. A replica that fails between this
/// *trial* and the change can still stop a partition that is left with two voters.
///
/// A learner that seems to have lost its disk gets no tombstone. Its confirmations never counted, and a leader with
/// stale information could otherwise ban a new disk. At worst the learner is added twice.
extension RaftGroup {
    struct Trial: Sendable {
        var voters: [RaftPeer]
        var index: UInt64
        var deadline: UInt64
    }

    /// The index of the new configuration's entry. It holds once that is committed.
    package mutating func changeMembership(
        _ change: MembershipChange, now: UInt64, into actions: inout [Action]
    ) -> Result<UInt64, MembershipRefusal> {
        guard takesEntries else { return .failure(.notLeader) }
        guard commitIndex >= termStart, commitIndex >= log.configurationIndex else { return .failure(.notReady) }
        var next = configuration
        if let refusal = apply(change, to: &next) { return .failure(refusal) }
        guard next.voters == configuration.voters || tryOut(next.voters, now, &actions) else {
            finish(now, &actions)
            return .failure(.notReady)
        }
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
            guard peers[position].canCommit, isCaughtUp(peers[position]) else { return .notCaughtUp }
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
            guard !isVoter || isMajority(of: left, having: 0) else { return .tooFewLeft }
            // A learner never voted, so it may return: the leader may have removed it on outdated information.
            let isBuried = (isVoter || isGivenUp) && !options.planted.contains(.tombstonesForgotten)
            next = RaftConfiguration(
                voters: left, learners: next.learners.filter { $0 != peer },
                tombstones: next.tombstones + (isBuried ? [peer] : []))
        }
        return nil
    }

    /// Returns true once these voters have passed their trial, and begins one if none is under way.
    private mutating func tryOut(_ voters: [RaftPeer], _ now: UInt64, _ actions: inout [Action]) -> Bool {
        guard voters != [me], !options.planted.contains(.votersUntried) else { return true }
        if let trial, trial.voters == voters, trial.index >= termStart {
            let newcomers: [RaftPeer] = voters.filter { !configuration.voters.contains($0) }
            guard isMajority(of: voters, having: trial.index), newcomers.allSatisfy({ has(trial.index, $0) }) else {
                return false
            }
            self.trial = nil
            if now < trial.deadline { return true }
        }
        rouse(now)
        let entry = RaftEntry(index: log.lastIndex + 1, term: term, kind: .noop, payload: ByteBuffer())
        trial = Trial(voters: voters, index: entry.index, deadline: now + options.trialTimeout)
        appendAsLeader([entry], now, &actions)
        return false
    }

    private func isMajority(of voters: [RaftPeer], having index: UInt64) -> Bool {
        voters.count { has(index, $0) } >= RaftQuorum.size(voters: voters.count)
    }

    /// Whether the member can be reached, has its state, and has synced the entry.
    private func has(_ index: UInt64, _ member: RaftPeer) -> Bool {
        guard let position = position(of: member) else { return member == me && log.persisted >= index }
        return peers[position].canCommit && peers[position].match >= index
    }

    /// Whether the peer has its state, and lacks no more entries than the leader has in memory.
    private func isCaughtUp(_ peer: RaftProgress) -> Bool { peer.match > 0 && peer.match + 1 >= log.cacheStart }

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
                    progress.isReachable = !unreachable.contains(peer.node) && !isReplaced(peer)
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
                matchIndex: role == .leader ? $0.match : 0, lacksState: role == .leader && $0.lacksState,
                isCaughtUp: role == .leader && isCaughtUp($0), isFit: !unfitNodes.contains($0.peer.node))
        }
    }
}
