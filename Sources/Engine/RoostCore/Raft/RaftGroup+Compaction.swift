/// Log compaction (Ongaro 2014, chapter 5). The *base* of a log is the last entry that compaction has removed. The
/// *shell* is the code that drives this state machine and does its I/O.
///
/// A follower that needs entries which the leader has removed takes over the leader's base, and then *lacks state*: the
/// shell fetches a snapshot, and makes a new `RaftGroup`. Meanwhile the follower receives entries and votes, so that
/// the leader need not keep its log for it, and an election never waits for a snapshot. But the follower applies
/// nothing, and **does not count towards a commit**. So a majority always has the complete committed state, and a
/// follower may drop its own state for a base that was committed without it.
extension RaftGroup {
    /// The index of the base, or 0 if nothing is compacted.
    package var baseIndex: UInt64 { log.baseIndex }
    package var base: RaftBase { log.base(at: log.baseIndex) ?? RaftBase() }
    /// The index of the last entry that is known to be committed, and is synced to this replica's disk.
    package var syncedCommitIndex: UInt64 { min(commitIndex, log.persisted) }

    /// Returns the base that the log would have if it were compacted through `index`. The result is nil unless that
    /// entry is committed, synced, and not below the current base.
    package func base(at index: UInt64) -> RaftBase? {
        index <= syncedCommitIndex ? log.base(at: index) : nil
    }

    /// Forgets the entries through `index`. The shell must write the returned base after the writes of all earlier
    /// `persist` actions.
    /// - Parameter index: an entry that the state on disk reflects, or will reflect once a snapshot is installed.
    package mutating func compact(through index: UInt64) -> RaftBase? {
        guard lacksState || index <= appliedIndex, let base = base(at: index) else { return nil }
        log.compact(to: base)
        appliedIndex = max(appliedIndex, index)
        return base
    }

    /// Sends the base to a peer that needs entries which are compacted away, and waits for the peer's response before
    /// sending more. A leader that lacks state sends no base, because the peer would give up its state, which might be
    /// the last copy.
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
        let own = committed
        guard !comparesHistories || !own.contradicts(base) else { return diverge(from: peer, now, &actions) }
        guard base.index >= log.baseIndex else { return confirmBase(to: peer, &actions) }
        if log.term(at: base.index) != base.term {
            // While some peer has committed entries that contradict this replica's, only a base that is known to
            // continue this replica's log may replace that log.
            let mayReplace = rivalPeers.isEmpty || base.term(at: own.index) != nil
            guard base.index > commitIndex, mayReplace, !isStorageFull else { return }
            reset(to: base, &actions)
        }
        commitTo(base.index)
        confirm(base.index, to: peer, &actions)
    }

    /// Replaces the whole log with the leader's base. Even the entries after the base, if there are any, are useless,
    /// because they follow an entry that contradicts the base.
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

    /// Responds to a message about entries before this replica's base by confirming the base. The base is committed, so
    /// the leader's log has that entry too.
    mutating func confirmBase(to peer: RaftPeer, _ actions: inout [Action]) {
        confirm(log.baseIndex, to: peer, &actions)
    }

    /// Handles a follower's report that it has the log through `index`, but lacks state. The follower's base is
    /// committed, which may be news to a leader that has restarted. Without committing it here, that leader would never
    /// apply as far as the follower's snapshot must reach.
    mutating func stored(
        _ position: Int, through index: UInt64, base: UInt64, _ now: UInt64, _ actions: inout [Action]
    ) {
        guard index <= log.lastIndex else { return diverge(from: peers[position].peer, now, &actions) }
        peers[position].stored(through: index, now: now)
        commitAsLeader(min(base, index), now, &actions)
        replicate(position, now, &actions)
    }
}
