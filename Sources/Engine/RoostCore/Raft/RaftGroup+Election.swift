internal import NIOCore

/// Elections: PreVote (Ongaro 2014, 9.6), votes (3.4), transfer (3.10).
///
/// These rules keep elections short when a machine is slow or barely runs:
/// - An election may outlast its timeout. A vote counts until its term ends, and a candidate begins no new term while
///   its last one is not on disk. Otherwise slow disks could never elect anybody.
/// - Only the pre-vote protects a leader from its voters. A candidate that has passed it gets an answer even if the
///   leader has been heard again, because its new term deposes that leader anyway.
/// - A pre-vote stays open for one heartbeat, or one more frame from a leader that barely runs would cost a whole
///   timeout.
/// - A voter that refuses a candidate with a shorter log soon campaigns itself.
/// - A leader that stood still checks its quorum before it sends anything, because a last heartbeat would put off the
///   election.
extension RaftGroup {
    mutating func drawElectionTimeout() {
        electionTimeout = options.electionTimeout + generator.next() % max(1, options.electionTimeout)
        if isDraining { electionTimeout += 2 * options.electionTimeout }
    }

    /// Learners only wait to notice that the leader is gone.
    mutating func armElection(_ now: UInt64) { electionDeadline = now + electionTimeout }

    /// Whether a leader was heard so recently that an election would be disruptive (4.2.3).
    func isLed(_ now: UInt64) -> Bool {
        if role == .leader { return true }
        guard leader != nil, !isLeaderLost else { return false }
        return now < leaderHeardAt + options.electionTimeout
    }

    mutating func electionTimedOut(_ now: UInt64, _ actions: inout [Action]) {
        leader = nil
        guard isVoter else {
            electionDeadline = nil
            return
        }
        drawElectionTimeout()
        armElection(now)
        // It could not write its vote for itself.
        guard !isStorageFull else {
            role = .follower
            return
        }
        // A slow disk is still writing the last vote, which another term would make void.
        guard outbox.hardStateTicket <= outbox.syncedTicket else { return }
        if isAbstaining || letsOthersCampaign() {
            role = .follower
            return
        }
        guard peers.contains(where: { $0.isVoter }) else { return campaign(transfer: false, now, &actions) }
        role = .preCandidate
        grants = [me]
        preVoteSentAt = now
        sendPreVotes(&actions)
    }

    /// A leader that has lost its quorum may barely be running, so it lets the others campaign first. Its pre-vote only
    /// tells them not to wait for it: as a follower, it counts no grants.
    mutating func resign(_ now: UInt64, _ actions: inout [Action]) {
        becomeFollower(term: term, leader: nil, now, &actions)
        armElection(now + 2 * options.electionTimeout)
        sendPreVotes(&actions)
    }

    private func sendPreVotes(_ actions: inout [Action]) {
        for peer in peers where peer.isVoter {
            let ask = RaftMessage.preVote(term: term + 1, lastIndex: log.lastIndex, lastTerm: log.lastTerm)
            actions.append(.send(ask, to: peer.peer))
        }
    }

    /// Changes neither term nor vote, but ends hibernation, because a peer has lost the leader.
    mutating func answerPreVote(
        term asked: UInt64, lastIndex: UInt64, lastTerm: UInt64, from peer: RaftPeer, _ now: UInt64,
        _ actions: inout [Action]
    ) {
        let wasAsleep = isHibernating && role == .follower
        wake(now, &actions)
        // The same pre-vote wakes the leader, whose heartbeat then needs only half a round trip.
        if wasAsleep {
            leaderHeardAt -= min(leaderHeardAt, options.electionTimeout / 2)
            electionDeadline = now + electionTimeout / 2
        }
        // A leader that sends a pre-vote has stepped down, however lately it was heard. Its followers go first.
        if peer == leader, asked > term, !isLeaderLost { return loseLeader(now) }
        guard !isLed(now), !isStorageFull else { return }
        let granted = asked > term && isUpToDate(lastIndex: lastIndex, lastTerm: lastTerm)
        if !granted, asked > term, isVoter, !isDraining {
            if log.lastTerm == term {
                // Both have lost this term's leader, and this log is the longer one. So there is nothing to wait for.
                electionDeadline = now
            } else if hardState.vote == nil {
                // No entry of this term has come, and the sender has given up on its leader, if it has one.
                campaignSoon(now)
            }
        }
        // A grant carries the requested term. A refusal carries ours, so that a lagging candidate catches up.
        let reply = RaftMessage.preVoteReply(term: granted ? asked : term, granted: granted)
        outbox.send(reply, to: peer, after: outbox.hardStateTicket, into: &actions)
    }

    mutating func preVoteAnswered(
        term answered: UInt64, granted: Bool, from peer: RaftPeer, _ now: UInt64, _ actions: inout [Action]
    ) {
        guard granted else {
            if answered > term { becomeFollower(term: answered, leader: nil, now, &actions) }
            return
        }
        // A prompt grant counts even if a late frame of the leader has overtaken it.
        let isPrompt = !grants.isEmpty && now < preVoteSentAt + options.heartbeatInterval
        let mayLead = !isAbstaining && !isStorageFull && !isUnfit
        guard role == .preCandidate || isPrompt && mayLead, answered == term + 1 else { return }
        count(grant: peer, now, &actions)
    }

    /// Starts a term. Term and vote must be synced before votes are requested or our own counts.
    mutating func campaign(transfer: Bool, _ now: UInt64, _ actions: inout [Action]) {
        let next: UInt64 = options.drawsTerms ? RaftTerm.following(term, random: generator.next()) : term + 1
        becomeFollower(term: next, leader: nil, now, &actions)
        role = .candidate
        isFailover = !transfer && log.lastTerm > 0
        votes = []
        hardState.vote = me
        outbox.stage(hardState)
        outbox.hold(.selfVote(term: term), after: outbox.hardStateTicket)
        let ask = RaftMessage.vote(
            term: term, lastIndex: log.lastIndex, lastTerm: log.lastTerm, transfer: transfer)
        for peer in peers where peer.isVoter {
            outbox.send(ask, to: peer.peer, after: outbox.hardStateTicket, into: &actions)
        }
    }

    mutating func answerVote(
        term asked: UInt64, lastIndex: UInt64, lastTerm: UInt64, transfer: Bool, from peer: RaftPeer,
        _ now: UInt64, _ actions: inout [Action]
    ) {
        if asked < term {
            let reply = RaftMessage.voteReply(term: term, granted: false)
            return outbox.send(reply, to: peer, after: outbox.hardStateTicket, into: &actions)
        }
        wake(now, &actions)
        // A voter's new term ends the leader's anyway. Ignoring it for a late heartbeat would only waste the election.
        guard transfer || asked == term || !isLed(now) || mayCount(peer), !isStorageFull else { return }
        if asked > term { becomeFollower(term: asked, leader: nil, now, &actions) }
        let granted =
            (hardState.vote == peer || hardState.vote == nil && leader == nil
                || options.planted.contains(.votesTwice))
            && isUpToDate(lastIndex: lastIndex, lastTerm: lastTerm)
        if granted {
            // Give the winner time to show itself.
            armElection(now)
            if hardState.vote != peer {
                hardState.vote = peer
                outbox.stage(hardState)
            }
        } else if hardState.vote == nil, leader == nil, !isDraining {
            // The candidate's log is behind this one, so it may well lose. Campaign soon in its place.
            campaignSoon(now)
        }
        let reply = RaftMessage.voteReply(term: term, granted: granted)
        let ticket = options.planted.contains(.voteNotSynced) ? 0 : outbox.hardStateTicket
        outbox.send(reply, to: peer, after: ticket, into: &actions)
    }

    private mutating func campaignSoon(_ now: UInt64) {
        electionDeadline = electionDeadline.map { min($0, now + electionTimeout / 4) }
    }

    private func isUpToDate(lastIndex: UInt64, lastTerm: UInt64) -> Bool {
        options.planted.contains(.votesForStaleLog) || lastTerm > log.lastTerm
            || lastTerm == log.lastTerm && lastIndex >= log.lastIndex
    }

    /// Counts a pre-vote.
    private mutating func count(grant peer: RaftPeer, _ now: UInt64, _ actions: inout [Action]) {
        guard mayCount(peer) else { return }
        if !grants.contains(peer) { grants.append(peer) }
        if grants.count >= quorum { campaign(transfer: false, now, &actions) }
    }

    /// A vote from a slow disk may come after the election's timeout. It counts until the term ends or has a leader.
    mutating func count(vote peer: RaftPeer, _ now: UInt64, _ actions: inout [Action]) {
        guard role == .candidate || role == .preCandidate, mayCount(peer), votes?.contains(peer) == false else {
            return
        }
        votes?.append(peer)
        if votes?.count ?? 0 >= quorum { becomeLeader(now, &actions) }
    }

    var quorum: Int { RaftQuorum.size(voters: configuration.voters.count) }

    private func mayCount(_ peer: RaftPeer) -> Bool {
        isVoter && (peer == me || peers.contains { $0.peer == peer && $0.isVoter })
    }

    private mutating func becomeLeader(_ now: UInt64, _ actions: inout [Action]) {
        role = .leader
        leader = me
        isInStep = true
        (grants, votes) = ([], nil)
        electionDeadline = nil
        hibernation = .awake
        termStart = log.lastIndex + 1
        pacingIndex = isStorageSlow ? termStart : nil
        uncommittedBytes = 0
        activeAt = now
        for position in peers.indices { peers[position].reset(lastIndex: log.lastIndex, now: now) }
        heartbeatDeadline = peers.isEmpty ? nil : now + options.heartbeatInterval
        appendAsLeader([RaftEntry(index: termStart, term: term, kind: .noop, payload: .init())], now, &actions)
    }

    /// Leaves the current role. `term` must not be below the current term.
    mutating func becomeFollower(
        term newTerm: UInt64, leader newLeader: RaftPeer?, _ now: UInt64, _ actions: inout [Action]
    ) {
        if newTerm > term {
            hardState = RaftHardState(term: newTerm, vote: nil)
            outbox.dropHeld()
            outbox.stage(hardState)
        }
        if role == .leader {
            heartbeatDeadline = nil
            transfer = nil
            failedTarget = nil
            for position in peers.indices { peers[position].probe() }
            reads.failAll(&actions)
        }
        role = .follower
        (grants, votes, pacingIndex) = ([], nil, nil)
        leader = newLeader
        isLeaderLost = false
        hibernation = .awake
        drawElectionTimeout()
        armElection(now)
    }

    /// Handles an append or heartbeat from this or a later term. False if the sender cannot be the leader.
    mutating func follow(_ peer: RaftPeer, term leaderTerm: UInt64, _ now: UInt64, _ actions: inout [Action]) -> Bool {
        if leaderTerm > term || leader != peer || isLeaderLost { isInStep = false }
        if leaderTerm > term || role == .preCandidate || role == .candidate || leader == nil && role == .follower {
            // The first frame of a new leader ends the pre-vote.
            let kept = leaderTerm == term && log.lastTerm == term ? grants : []
            becomeFollower(term: leaderTerm, leader: peer, now, &actions)
            grants = kept
        }
        guard leader == peer else {
            fault = "two leaders in term \(term): \(peer.node) and \(leader?.node.name ?? "none")"
            return false
        }
        leaderHeardAt = now
        isLeaderLost = false
        skippedElections = 0
        return true
    }

    /// The sender learns that its term is over; without this, one whose term ran ahead would be stuck.
    mutating func refuseOldLeader(_ message: RaftMessage, _ peer: RaftPeer, _ actions: inout [Action]) {
        let reply: RaftMessage
        if case .heartbeat = message {
            reply = .heartbeatReply(term: term, read: 0, lastIndex: log.lastIndex)
        } else {
            reply = .appendReply(term: term, success: false, index: 0, conflictTerm: 0)
        }
        outbox.send(reply, to: peer, after: outbox.hardStateTicket, into: &actions)
    }
}
