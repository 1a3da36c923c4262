/// Idle groups stop their timers: with many groups most have nothing to say.
extension RaftGroup {
    enum Hibernation: Sendable, Equatable {
        case awake
        /// Leader only: the peers are told, from this round on.
        case fallingAsleep(since: UInt64)
        case asleep
    }

    package var isHibernating: Bool { hibernation == .asleep }

    /// True if there is no work and a quorum is up to date. An unreachable peer does not keep the group awake. A silent
    /// one that lacks entries does, because a learner never asks for what it missed.
    func mayHibernate(_ now: UInt64) -> Bool {
        guard now >= activeAt + options.hibernateAfter, outbox.isIdle, reads.isEmpty, transfer == nil,
            commitIndex >= termStart, commitIndex == log.lastIndex, appliedIndex == log.lastIndex
        else { return false }
        var ready = isVoter ? 1 : 0
        for peer in peers {
            if peer.match < log.lastIndex {
                if peer.isReachable { return false }
            } else if peer.isVoter, isPresent(peer, now) {
                ready += 1
            }
        }
        return ready >= RaftQuorum.size(voters: configuration.voters.count)
    }

    private func isPresent(_ peer: RaftProgress, _ now: UInt64) -> Bool {
        peer.isReachable && now < peer.heardAt + 2 * options.electionTimeout
    }

    /// Repeats the notice until every reachable peer has answered. A peer that missed it would campaign.
    mutating func hibernate(_ now: UInt64, _ actions: inout [Action]) {
        round += 1
        if hibernation == .awake { hibernation = .fallingAsleep(since: round) }
        heartbeatDeadline = options.nextHeartbeat(after: now)
        for position in peers.indices where isPresent(peers[position], now) {
            sendHeartbeat(position, hibernate: true, &actions)
        }
        fallAsleepIfAllAnswered(now)
    }

    mutating func fallAsleepIfAllAnswered(_ now: UInt64) {
        guard case .fallingAsleep(let since) = hibernation else { return }
        let isMissing = peers.contains { isPresent($0, now) && $0.round < since }
        guard !isMissing, commitIndex == log.lastIndex else { return }
        hibernation = .asleep
        if reads.isEmpty { heartbeatDeadline = nil }
    }

    /// Wakes the leader: restarts its timers, without sending anything yet.
    mutating func rouse(_ now: UInt64) {
        activeAt = now
        if hibernation == .asleep {
            // Silence during hibernation does not mean that the quorum is lost.
            for position in peers.indices { peers[position].heardAt = now }
            heartbeatDeadline = peers.isEmpty ? nil : now + options.heartbeatInterval
        }
        hibernation = .awake
    }

    mutating func wake(_ now: UInt64, _ actions: inout [Action]) {
        guard hibernation != .awake else { return }
        if role == .leader {
            rouse(now)
            broadcastHeartbeat(now, &actions)
        } else {
            hibernation = .awake
            // Give the leader a full timeout, as if it had just been heard.
            leaderHeardAt = now
            drawElectionTimeout()
            armElection(now)
        }
    }

    mutating func lost(_ node: NodeID, _ now: UInt64, _ actions: inout [Action]) {
        if !unreachable.contains(node) { unreachable.append(node) }
        var isMember = false
        for position in peers.indices where peers[position].peer.node == node {
            isMember = true
            peers[position].isReachable = false
            peers[position].probe()
        }
        if role == .leader {
            guard isMember else { return }
            // Reads may wait for its answer.
            if hibernation == .awake, !reads.isEmpty { broadcastHeartbeat(now, &actions) }
            wake(now, &actions)
        } else if leader?.node == node, !(isHibernating && options.planted.contains(.sleepsOn)) {
            wake(now, &actions)
            loseLeader(now)
        }
    }

    /// The followers campaign early, but one after the other.
    mutating func loseLeader(_ now: UInt64) {
        isLeaderLost = true
        let wait = turn * options.heartbeatInterval + generator.next() % max(1, options.heartbeatInterval / 8)
        let early = now + wait + (isDraining ? 2 * options.electionTimeout : 0)
        electionDeadline = min(electionDeadline ?? early, early)
    }

    /// How many peers campaign before this one when the leader is lost. All peers derive the same order, which differs
    /// per partition, so that they do not split the vote.
    private var turn: UInt64 {
        let own = place(of: me.node)
        return UInt64(peers.count { $0.isVoter && $0.isReachable && place(of: $0.peer.node) < own })
    }

    private func place(of node: NodeID) -> UInt64 { StableHash.mix(StableHash.of(node.name) ^ UInt64(id.value)) }

    mutating func found(_ node: NodeID, _ now: UInt64, _ actions: inout [Action]) {
        unreachable.removeAll { $0 == node }
        for position in peers.indices where peers[position].peer.node == node && !isReplaced(peers[position].peer) {
            meet(position, now, &actions)
        }
    }

    mutating func see(_ store: StoreID, on node: NodeID) {
        if !options.planted.contains(.votersUntried) { stores[node] = store }
        for position in peers.indices where isReplaced(peers[position].peer) { peers[position].isReachable = false }
    }

    /// Whether the peer's node has come back with another store.
    func isReplaced(_ peer: RaftPeer) -> Bool {
        stores[peer.node].map { $0.replicaNumber(of: peer.store) == nil } ?? false
    }

    /// Handles a message from a peer that was considered unreachable.
    mutating func isSeen(_ position: Int, _ now: UInt64, _ actions: inout [Action]) {
        guard !peers[position].isReachable else { return }
        let node = peers[position].peer.node
        unreachable.removeAll { $0 == node }
        meet(position, now, &actions)
    }

    private mutating func meet(_ position: Int, _ now: UInt64, _ actions: inout [Action]) {
        peers[position].isReachable = true
        peers[position].probe()
        guard role == .leader else { return }
        rouse(now)
        replicate(position, now, &actions)
        broadcastHeartbeat(now, &actions)
    }
}
