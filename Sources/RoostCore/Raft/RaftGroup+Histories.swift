/// Two histories: a majority that has forgotten committed entries has elected a leader without them (decision 0043).
///
/// A peer that finds such a leader makes it a *rival*. It neither follows a rival nor votes for it, so whichever history
/// has a majority goes on, and no committed entry of the other is overwritten. The shell has rivals exchange their
/// `history`, until they agree or one of them `isOutvoted`.
extension RaftGroup {
    struct Rival: Sendable {
        let peer: RaftPeer
        /// The last entry that was committed here when the peer became a rival.
        let index: UInt64
        let term: UInt64
        /// Since when it has said, each time, that it leads.
        var leadsSince: UInt64?
    }

    /// The peers that hold another history, unless a committed entry has removed them.
    package var rivalPeers: [RaftPeer] { rivals.map(\.peer).filter { !isTombstone($0) } }

    /// This peer has a rival, and no leader has yet committed anything on top of its own history in this term.
    package var hasDiverged: Bool { !rivals.isEmpty && !isHistoryConfirmed && !rivalPeers.isEmpty }

    /// What is committed here is known to be the history of the present leader.
    package var isHistoryConfirmed: Bool { leader != nil && log.term(at: commitIndex) == term }

    package var history: RaftHistory { RaftHistory(committed, leads: role == .leader && commitIndex >= termStart) }

    package func hasRival(on node: NodeID) -> Bool { rivals.contains { $0.peer.node == node } }

    func isRival(_ peer: RaftPeer) -> Bool { rivals.contains { $0.peer == peer } }

    /// The last committed entry, with the terms before it. This takes time, so ask only when something does not match.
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
            // A sleeping leader would not notice that it has lost its majority.
            wake(now, &actions)
        }
    }

    mutating func compare(_ history: RaftHistory, of peer: RaftPeer, _ now: UInt64, _ actions: inout [Action]) {
        let theirs: RaftBase = history.committed
        guard committed.contradicts(theirs) else {
            // A rival may have had only uncommitted entries against this history, and have given them up since.
            return rivals.removeAll { $0.peer == peer && theirs.term(at: $0.index) == $0.term }
        }
        diverge(from: peer, now, &actions)
        guard let place = rivals.firstIndex(where: { $0.peer == peer }) else { return }
        let since: UInt64? = history.leads ? rivals[place].leadsSince ?? now : nil
        rivals[place].leadsSince = since
        // A leader without a majority steps down within one election timeout, so it cannot keep up its claim.
        if let since, now >= since + 3 * options.electionTimeout { isOutvoted = true }
    }
}

/// What a replica has committed, for another replica to compare with its own.
package struct RaftHistory: Sendable, Equatable, WireRecord {
    private var index: UInt64
    private var term: UInt64
    private var terms: [RaftTermRun]
    /// It leads, and has committed an entry of its term.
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
