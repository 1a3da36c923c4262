/// Handles a group with two histories, which means two contradicting sequences of committed entries. This happens when
/// a majority that has forgotten committed entries elects a leader without them. See
/// docs/internals/decisions/0043-two-histories.md.
///
/// A peer that finds such a leader makes it a *rival*. It neither follows a rival nor votes for it, so whichever
/// history has a majority goes on, and no committed entry of the other is overwritten. The code that drives this group
/// has rivals exchange their `history`, until they agree or one of them `isOutvoted`, because the other keeps leading a
/// majority.
extension RaftGroup {
    struct Rival: Sendable {
        let peer: RaftPeer
        /// The last entry that this replica had committed when the peer became a rival.
        let index: UInt64
        let term: UInt64
        /// The time since which every report from the rival has said that it leads.
        var leadsSince: UInt64?
    }

    /// The peers that hold another history, except those that a committed entry has removed from the group.
    package var rivalPeers: [RaftPeer] { rivals.map(\.peer).filter { !isTombstone($0) } }

    /// Whether this peer has a rival, and no leader has yet committed anything on top of this peer's history in the
    /// current term.
    package var hasDiverged: Bool { !rivals.isEmpty && !isHistoryConfirmed && !rivalPeers.isEmpty }

    /// Whether this replica's committed entries are known to be the history of the current leader.
    package var isHistoryConfirmed: Bool { leader != nil && log.term(at: commitIndex) == term }

    package var history: RaftHistory { RaftHistory(committed, leads: role == .leader && commitIndex >= termStart) }

    package func hasRival(on node: NodeID) -> Bool { rivals.contains { $0.peer.node == node } }

    func isRival(_ peer: RaftPeer) -> Bool { rivals.contains { $0.peer == peer } }

    /// The last committed entry, with the terms of the entries before it. Computing this takes time, so use it only
    /// when something does not match.
    var committed: RaftBase { log.base(at: commitIndex) ?? RaftBase() }

    var comparesHistories: Bool { !options.planted.contains(.historiesNotCompared) }

    mutating func diverge(from peer: RaftPeer, _ now: UInt64, _ actions: inout [Action]) {
        guard comparesHistories else { return }
        if !isRival(peer) {
            rivals.append(Rival(peer: peer, index: commitIndex, term: log.term(at: commitIndex) ?? 0))
            divergence = "\(peer.node) contradicts the entries that are committed through \(commitIndex)"
        }
        if leader == peer {
            isInStep = false
            becomeFollower(term: term, leader: nil, now, &actions)
        } else if role == .leader {
            // The leader of an idle, hibernating group would not notice that it has lost its majority.
            wake(now, &actions)
        }
    }

    mutating func compare(_ history: RaftHistory, of peer: RaftPeer, _ now: UInt64, _ actions: inout [Action]) {
        let theirs = history.committed
        guard committed.contradicts(theirs) else {
            // A rival may have contradicted this history only with uncommitted entries, and have dropped those since.
            // It is then no longer a rival.
            return rivals.removeAll { $0.peer == peer && theirs.term(at: $0.index) == $0.term }
        }
        diverge(from: peer, now, &actions)
        guard let place = rivals.firstIndex(where: { $0.peer == peer }) else { return }
        let since: UInt64? = history.leads ? rivals[place].leadsSince ?? now : nil
        rivals[place].leadsSince = since
        // A leader without a majority steps down within one election timeout, so a rival that leads for this long has a
        // majority.
        if let since, now >= since + 3 * options.electionTimeout { isOutvoted = true }
    }
}

/// What a replica has committed, for another replica to compare with its own.
package struct RaftHistory: Sendable, Equatable, WireRecord {
    private var index: UInt64
    private var term: UInt64
    private var terms: [RaftTermRun]
    /// Whether the replica is the leader, and has committed an entry of its term.
    package private(set) var leads: Bool

    package init(_ committed: RaftBase, leads: Bool) {
        self.init(index: committed.index, term: committed.term, terms: committed.terms, leads: leads)
    }

    private init(index: UInt64, term: UInt64, terms: [RaftTermRun], leads: Bool) {
        self.index = index
        self.term = term
        self.terms = terms
        self.leads = leads
    }

    package var committed: RaftBase { RaftBase(index: index, term: term).remembering(terms) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.index, $0.term, $0.terms, $0.leads) }, Self.init(index:term:terms:leads:))
    }
}
