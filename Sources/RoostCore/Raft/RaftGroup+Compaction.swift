/// A log that forgets (Ongaro 2014, chapter 5).
///
/// A follower that the leader's log no longer reaches takes over the leader's base, and then *lacks state*: the shell
/// fetches a snapshot, and makes a new group. Meanwhile it receives entries and votes, so that the leader need not keep
/// its log for it, and an election never waits for a snapshot. But it applies nothing, and **does not count towards a
/// commit**. So whatever is committed is on a majority that has all of it, and a follower may drop its state for a base
/// that was committed without it.
extension RaftGroup {
    /// 0 if nothing is compacted.
    package var baseIndex: UInt64 { log.baseIndex }
    package var base: RaftBase { log.base(at: log.baseIndex) ?? RaftBase() }
    /// The last entry that is known to be committed, and is synced here.
    package var syncedCommitIndex: UInt64 { min(commitIndex, log.persisted) }

    /// The base that the log would have at `index`. Nil unless that entry is committed, synced, and not below the base.
    package func base(at index: UInt64) -> RaftBase? {
        index <= syncedCommitIndex ? log.base(at: index) : nil
    }

    /// Forgets the entries through `index`. The shell writes the base that is returned, after all earlier `persist`s.
    /// - Parameter index: an entry that the state on disk reflects, or will reflect once a snapshot is installed.
    package mutating func compact(through index: UInt64) -> RaftBase? {
        guard lacksState || index <= appliedIndex, let base = base(at: index) else { return nil }
        log.compact(to: base)
        appliedIndex = max(appliedIndex, index)
        return base
    }

    /// For a peer that needs entries which are compacted away. Like a probe, it waits for its answer. A leader without
    /// state asks nobody to give up theirs, which might be the last.
    mutating func sendBase(_ position: Int, _ now: UInt64, _ actions: inout [Action]) {
        guard !lacksState else { return }
        peers[position].sentBase(now: now)
        actions.append(.send(.base(term: term, base), to: peers[position].peer))
    }

    mutating func take(_ base: RaftBase, from peer: RaftPeer, _ now: UInt64, _ actions: inout [Action]) {
        hibernation = .awake
        armElection(now)
        isInStep = false
        let isSound = base.configuration.map { $0.index <= base.index && $0.configuration != nil } ?? true
        guard base.index < UInt64.max / 2, base.term <= term, isSound else {
            fault = "malformed base \(base.index) from \(peer.node)"
            return
        }
        let own: RaftBase = committed
        guard !comparesHistories || !own.contradicts(base) else { return diverge(from: peer, now, &actions) }
        guard base.index >= log.baseIndex else { return confirmBase(to: peer, &actions) }
        if log.term(at: base.index) != base.term {
            // Once there are two histories, only a base that is known to continue this one may replace it.
            let mayReplace = rivalPeers.isEmpty || base.term(at: own.index) != nil
            guard base.index > commitIndex, mayReplace, !isStorageFull else { return }
            reset(to: base, &actions)
        }
        commitTo(base.index)
        confirm(base.index, to: peer, &actions)
    }

    /// No entry here is of use: those after the base, if there are any, follow one that contradicts it.
    private mutating func reset(to base: RaftBase, _ actions: inout [Action]) {
        log.reset(to: base)
        outbox.stageReset(to: base)
        lacksState = true
        isUnfit = true
        skippedElections = 0
        appliedIndex = base.index
        applyLoad = nil
        applyRetryAt = nil
        adoptConfiguration()
        actions.append(.membershipChanged(configuration))
    }

    /// Answers a message from before the base. That is committed, so the leader's log has it too.
    mutating func confirmBase(to peer: RaftPeer, _ actions: inout [Action]) {
        confirm(log.baseIndex, to: peer, &actions)
    }

    /// The peer has the log through `index`, but no state. Its base may be news to a leader that has restarted, and
    /// that would otherwise never apply as far as the snapshot must reach.
    mutating func stored(
        _ position: Int, through index: UInt64, base: UInt64, _ now: UInt64, _ actions: inout [Action]
    ) {
        guard index <= log.lastIndex else { return diverge(from: peers[position].peer, now, &actions) }
        peers[position].stored(through: index, now: now)
        commitAsLeader(min(base, index), now, &actions)
        replicate(position, now, &actions)
    }
}
