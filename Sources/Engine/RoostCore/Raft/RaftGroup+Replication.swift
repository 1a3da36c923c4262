/// The leader's side: pipelined appends (Ongaro 2014, 10.2.1), commitment (3.6.2), CheckQuorum (6.2).
extension RaftGroup {
    /// To the log, the disk and the peers in parallel.
    mutating func appendAsLeader(_ entries: [RaftEntry], _ now: UInt64, _ actions: inout [Action]) {
        let prevIndex = log.lastIndex
        let prevTerm = log.lastTerm
        // Spares wait only while all is well: nothing is uncommitted, and the other followers are in step.
        let sparesWait =
            commitIndex == prevIndex && peers.allSatisfy { $0.isSpare || $0.isVoter && $0.mode == .replicating }
        appendedAt = now
        log.append(entries)
        outbox.stage(entries)
        var bytes = 0
        for entry in entries {
            bytes += RaftLog.cost(entry)
            uncommittedBytes += entry.heldBytes
        }
        for position in peers.indices {
            // The usual case shares one array among disk and peers.
            if peers[position].mode == .replicating, peers[position].next == prevIndex + 1,
                bytes <= options.maxAppendBytes, peers[position].canSend(options)
            {
                peers[position].sent(through: log.lastIndex, bytes: bytes, now: now)
                let message = RaftMessage.append(
                    term: term, prevIndex: prevIndex, prevTerm: prevTerm, commit: commitIndex, entries: entries)
                let peer = peers[position].peer
                actions.append(
                    sparesWait && peers[position].isSpare ? .sendSoon(message, to: peer) : .send(message, to: peer))
            } else {
                replicate(position, now, &actions)
            }
        }
    }

    /// Sends a peer all it may be sent now.
    mutating func replicate(_ position: Int, _ now: UInt64, _ actions: inout [Action]) {
        while peers[position].canSend(options), peers[position].next <= log.lastIndex {
            let next = peers[position].next
            guard next > log.baseIndex else { return sendBase(position, now, &actions) }
            guard next >= log.cacheStart else {
                guard peers[position].inflight.count < options.maxCatchUpAppends else { return }
                lastLoad += 1
                peers[position].load = lastLoad
                actions.append(
                    .load(
                        id: lastLoad, from: next, through: min(log.persisted, log.cacheStart - 1),
                        maxBytes: options.catchUpBytes, purpose: .replicate(peers[position].peer)))
                return
            }
            let batch = log.entries(from: next, through: log.lastIndex, maxBytes: options.maxAppendBytes)
            guard !batch.entries.isEmpty else { return }
            sendAppend(position, batch.entries, bytes: batch.bytes, now, &actions)
        }
    }

    private mutating func sendAppend(
        _ position: Int, _ entries: [RaftEntry], bytes: Int, _ now: UInt64, _ actions: inout [Action]
    ) {
        let prevIndex = peers[position].next - 1
        guard let prevTerm = log.term(at: prevIndex) else { return sendBase(position, now, &actions) }
        let message = RaftMessage.append(
            term: term, prevIndex: prevIndex, prevTerm: prevTerm, commit: commitIndex, entries: entries)
        if !entries.isEmpty {
            peers[position].sent(through: prevIndex + UInt64(entries.count), bytes: bytes, now: now)
        }
        actions.append(.send(message, to: peers[position].peer))
    }

    mutating func loadedForPeer(_ load: UInt64, _ entries: [RaftEntry], _ now: UInt64, _ actions: inout [Action]) {
        guard role == .leader, let position = peers.firstIndex(where: { $0.load == load }) else { return }
        peers[position].load = nil
        // If it could not be read, the next tick tries again.
        guard !entries.isEmpty, peers[position].next > log.baseIndex, log.matches(entries, from: peers[position].next)
        else { return }
        guard peers[position].canSend(options) else { return }
        sendAppend(position, entries, bytes: entries.reduce(0) { $0 + RaftLog.cost($1) }, now, &actions)
        replicate(position, now, &actions)
    }

    mutating func confirmed(_ position: Int, through index: UInt64, _ now: UInt64, _ actions: inout [Action]) {
        // Only a peer that has compacted another history can confirm more than it was sent.
        guard index <= log.lastIndex else { return diverge(from: peers[position].peer, now, &actions) }
        let isNews = peers[position].confirmed(through: index, now: now)
        if isNews {
            chooseSpares(now)
            advanceCommit(now, &actions)
        }
        replicate(position, now, &actions)
        tellTransferTarget(position, &actions)
        if isStorageSlow { handOver(now, &actions) }
    }

    /// Once enough followers have the newest entries, and if they were quick, the others are spares for the next ones.
    private mutating func chooseSpares(_ now: UInt64) {
        let last = log.lastIndex
        guard let start = appendedAt, RaftQuorum.agreed(peers, own: isVoter ? last : nil, value: { $0.match }) == last
        else { return }
        appendedAt = nil
        let wasQuick = now < start + options.quickCommit
        for position in peers.indices { peers[position].isSpare = wasQuick && peers[position].match < last }
    }

    /// The follower that has confirmed the last entries quickly enough for the others to be spares.
    package var quickFollower: NodeID? {
        guard role == .leader, peers.contains(where: \.isSpare) else { return nil }
        return peers.first { !$0.isSpare }?.peer.node
    }

    /// Makes all followers but the one on `node` spares, if the leader needs no other for a majority. A node calls this
    /// method so that all groups which it leads agree on their spare.
    package mutating func rely(on node: NodeID) {
        guard role == .leader, isVoter, RaftQuorum.size(voters: configuration.voters.count) == 2,
            peers.contains(where: { $0.peer.node == node && $0.isVoter && $0.canCommit && $0.mode == .replicating })
        else { return }
        for position in peers.indices { peers[position].isSpare = peers[position].peer.node != node }
    }

    mutating func rejected(
        _ position: Int, index: UInt64, conflictTerm: UInt64, _ now: UInt64, _ actions: inout [Action]
    ) {
        // Ignore a reply that is older than a confirmation we already have.
        guard index >= peers[position].stored else { return }
        let candidate = log.lastIndex(upTo: index, termAtMost: conflictTerm)
        if peers[position].rejected(tryAfter: candidate) {
            probe(position, now, &actions)
        }
    }

    /// One append, with entries if there are any.
    private mutating func probe(_ position: Int, _ now: UInt64, _ actions: inout [Action]) {
        if peers[position].next <= log.lastIndex {
            replicate(position, now, &actions)
        } else {
            sendAppend(position, [], bytes: 0, now, &actions)
        }
    }

    /// Commits only entries of the current term by counting. Earlier entries follow implicitly (3.6.2).
    mutating func advanceCommit(_ now: UInt64, _ actions: inout [Action]) {
        let own = lacksState ? 0 : options.planted.contains(.leaderCountsUnsynced) ? log.lastIndex : log.persisted
        let agreed = RaftQuorum.agreed(peers, own: isVoter ? own : nil, planted: options.planted) { $0.match }
        let isOwn = log.term(at: agreed) == term || options.planted.contains(.commitsOldTerms)
        if isOwn { commitAsLeader(agreed, now, &actions) }
    }

    mutating func commitAsLeader(_ index: UInt64, _ now: UInt64, _ actions: inout [Action]) {
        guard index > commitIndex else { return }
        uncommittedBytes -= log.heldBytes(from: max(commitIndex + 1, termStart), through: index)
        commitTo(index)
        serveReads(now, &actions)
    }

    mutating func leaderTick(_ now: UInt64, _ actions: inout [Action]) {
        // Only a read that is not proved yet sets the timer of a sleeping group.
        if isHibernating { return wake(now, &actions) }
        let heard = RaftQuorum.agreed(peers, own: isVoter ? now : nil) { $0.heardAt }
        // While the cluster lags, a round trip may outlast the election timeout, and another leader would be no quicker.
        let patience = clusterLags ? 4 * options.electionTimeout : options.electionTimeout
        guard now < heard + patience else { return resign(now, &actions) }
        handOver(now, &actions)
        guard role == .leader else { return }
        for position in peers.indices { nudge(position, now, &actions) }
        if mayHibernate(now) {
            hibernate(now, &actions)
        } else {
            hibernation = .awake
            heartbeatDeadline = options.nextHeartbeat(after: now)
            broadcastHeartbeat(now, &actions)
        }
    }

    /// Asks a peer again that has not confirmed for a while: what was sent may be lost, or it may have its state by now.
    private mutating func nudge(_ position: Int, _ now: UInt64, _ actions: inout [Action]) {
        let peer = peers[position]
        guard peer.isReachable, peer.match < log.lastIndex, peer.load == nil else { return }
        let isOverdue = now >= peer.movedAt + options.retryAfter
        switch peer.mode {
        case .replicating where peer.inflight.count == 0 && peer.next <= log.lastIndex:
            replicate(position, now, &actions)
        case .replicating where isOverdue, .probing(true) where isOverdue:
            // Without entries: it either fits, and the confirmation frees the rest, or it is refused.
            peers[position].movedAt = now
            sendAppend(position, [], bytes: 0, now, &actions)
        case .probing(false): probe(position, now, &actions)
        default: break
        }
    }

    /// One round. Its answers prove leadership to all reads that came before it.
    mutating func broadcastHeartbeat(_ now: UInt64, _ actions: inout [Action]) {
        guard !peers.isEmpty else {
            heartbeatDeadline = nil
            return
        }
        round += 1
        // An extra round for reads must not postpone the tick, which does more than send heartbeats.
        if heartbeatDeadline == nil { heartbeatDeadline = options.nextHeartbeat(after: now) }
        reads.start(round: round, commitIndex: commitIndex, termStart: termStart)
        for position in peers.indices { sendHeartbeat(position, hibernate: false, &actions) }
    }

    mutating func sendHeartbeat(_ position: Int, hibernate: Bool, _ actions: inout [Action]) {
        if peers[position].check == nil { peers[position].check = (round, peers[position].stored) }
        let commit = min(commitIndex, peers[position].stored)
        actions.append(
            .send(
                .heartbeat(term: term, commit: commit, read: round, hibernate: hibernate), to: peers[position].peer))
    }

    mutating func heartbeatAnswered(
        _ position: Int, round answered: UInt64, lastIndex: UInt64, _ now: UInt64, _ actions: inout [Action]
    ) {
        guard answered <= round else { return }
        if let check = peers[position].check, answered >= check.round {
            peers[position].check = nil
            if lastIndex < check.match {
                let peer = peers[position].peer
                actions.append(.peerRegressed(peer, confirmed: check.match, has: lastIndex))
                return
            }
        }
        if answered > peers[position].round {
            peers[position].isWitness = answered > provedRound
            peers[position].round = answered
            serveReads(now, &actions)
            fallAsleepIfAllAnswered(now)
        }
    }
}
