/// Chooses a leader's next membership change, so that exactly the wanted nodes hold replicas, under their current
/// stores. A new node is added as a learner, filled by appends or a snapshot, and promoted. A node that lost its disk has a
/// new store id, and its old peer is removed before the promotion. Unwanted voters are removed last, so that there are
/// never too few. Each change is committed before the next, and `RaftGroup` refuses one that would stop the group.
package enum ReplicaPlan {
    /// - Parameters:
    ///   - status: all members but `me`, as the leader sees them.
    ///   - wanted: the nodes that should hold a replica.
    ///   - stores: the store each node has now, of those with a link; none is added or promoted among the others.
    ///   - mayAdd: whether another replica may be filled now.
    /// - Returns: one change, or nil if nothing is to be done or can be now.
    package static func next(
        me: RaftPeer, configuration: RaftConfiguration, status: [RaftGroup.PeerStatus], wanted: [NodeID],
        stores: [NodeID: StoreID], mayAdd: Bool = true
    ) -> RaftGroup.MembershipChange? {
        guard !wanted.isEmpty else { return nil }
        var filled: [RaftPeer] = []
        for learner in configuration.learners.sorted() {
            guard wanted.contains(learner.node) else { return .giveUp(learner) }
            guard let store = stores[learner.node] else { continue }
            // It lost its disk again before it was filled.
            if store.replicaNumber(of: learner.store) == nil { return .remove(learner) }
            // However short the log, it must have answered: an outdated link may name a store that is gone.
            if status.contains(where: { $0.peer == learner && $0.isReachable && $0.isCaughtUp }) {
                filled.append(learner)
            }
        }
        let members = configuration.voters + configuration.learners
        let missing: [RaftPeer] = wanted.sorted().compactMap { node in
            guard node != me.node, let store = stores[node],
                !members.contains(where: { $0.node == node && store.replicaNumber(of: $0.store) != nil })
            else { return nil }
            return newPeer(node, store, configuration)
        }
        // A filled learner is no burden any more, and may be waiting for this one.
        if let peer = missing.first, mayAdd || !filled.isEmpty { return .addLearner(peer) }
        if let learner = filled.max(by: { rank(of: $0, status) < rank(of: $1, status) }) {
            if let former = configuration.voters.first(where: { $0.node == learner.node }) { return .remove(former) }
            // Two voters need each other, so the second waits for a third that is being filled.
            let isAwaited: Bool = status.contains { !$0.isVoter && $0.isReachable && $0.isFit && !$0.isCaughtUp }
            return configuration.voters.count == 1 && filled.count == 1 && isAwaited ? nil : .promote(learner)
        }
        // Nobody goes while a node waits for its replica: its vote may be that of a lost disk.
        guard missing.isEmpty else { return nil }
        return surplus(me: me, configuration: configuration, status: status, wanted: wanted).map { .giveUp($0) }
    }

    /// Orders peers by what they have confirmed, with the unreachable ones lowest.
    private static func rank(of peer: RaftPeer, _ status: [RaftGroup.PeerStatus]) -> UInt64 {
        status.first { $0.peer == peer && $0.isReachable }.map { $0.matchIndex + 1 } ?? 0
    }

    /// Uses the store's first identity that has never been removed from this group.
    private static func newPeer(_ node: NodeID, _ store: StoreID, _ configuration: RaftConfiguration) -> RaftPeer? {
        for number in 0..<StoreID.replicaNumbers {
            let peer = RaftPeer(node: node, store: store.replica(number))
            if !configuration.tombstones.contains(peer) { return peer }
        }
        return nil
    }

    /// The surplus voter that is furthest behind. Never the leader, which must hand over first.
    private static func surplus(
        me: RaftPeer, configuration: RaftConfiguration, status: [RaftGroup.PeerStatus], wanted: [NodeID]
    ) -> RaftPeer? {
        guard configuration.learners.isEmpty, isComplete(configuration, wanted: wanted) else { return nil }
        guard !status.contains(where: { $0.lacksState && wanted.contains($0.peer.node) }) else { return nil }
        let unwanted = configuration.voters.filter { $0 != me && !wanted.contains($0.node) }
        return unwanted.min { rank(of: $0, status) < rank(of: $1, status) }
    }

    /// Every node that should hold a replica has a vote.
    package static func isComplete(_ configuration: RaftConfiguration, wanted: [NodeID]) -> Bool {
        !wanted.isEmpty && wanted.allSatisfy { node in configuration.voters.contains { $0.node == node } }
    }

    /// Exactly the nodes that should have a vote, and nobody else.
    package static func isDone(_ configuration: RaftConfiguration, wanted: [NodeID]) -> Bool {
        configuration.learners.isEmpty && configuration.voters.count == wanted.count
            && isComplete(configuration, wanted: wanted)
    }
}
