/// ReadIndex (Ongaro 2014, 6.4): one round of heartbeats serves all reads that came before it.
///
/// A round for reads goes only to as many voters as it needs, and leaves a sleeping group asleep. Otherwise each read
/// would keep its group's heartbeats going for seconds, and cost more the more nodes there are. If the round is not
/// answered, the next tick asks everybody.
extension RaftGroup {
    mutating func read(_ id: UInt64, _ now: UInt64, _ actions: inout [Action]) {
        guard role == .leader, !lacksState, reads.count < options.maxPendingReads else {
            actions.append(.readFailed(id: id))
            return
        }
        if options.planted.contains(.readsUnproven) {
            actions.append(.readReady(id: id, index: commitIndex))
            return
        }
        reads.add(id)
        serveReads(now, &actions)
    }

    /// Answers what is proved, and starts the next round once none is out.
    mutating func serveReads(_ now: UInt64, _ actions: inout [Action]) {
        guard role == .leader, !reads.isEmpty else { return }
        defer { if isHibernating, reads.isEmpty { heartbeatDeadline = nil } }
        reads.proved(round: provedRound, &actions)
        guard !reads.waiting.isEmpty, reads.rounds.isEmpty, commitIndex >= termStart else { return }
        let witnesses = peers.count(where: \.mayWitness) + (isVoter ? 1 : 0)
        guard witnesses >= RaftQuorum.size(voters: configuration.voters.count) else {
            if hibernation != .awake { rouse(now) }
            broadcastHeartbeat(now, &actions)
            return
        }
        round += 1
        reads.start(round: round, commitIndex: commitIndex, termStart: termStart)
        for position in peers.indices where peers[position].mayWitness {
            sendHeartbeat(position, hibernate: hibernation != .awake, &actions)
        }
        if isHibernating { heartbeatDeadline = now + options.heartbeatInterval }
        // A single voter needs no answer: nobody else can have led since.
        reads.proved(round: provedRound, &actions)
    }

    var provedRound: UInt64 { RaftQuorum.agreed(peers, own: isVoter ? round : nil) { $0.round } }
}

extension RaftProgress {
    fileprivate var mayWitness: Bool { isVoter && isReachable && isWitness }
}
