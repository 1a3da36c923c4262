/// Chooses a leader's next membership change, so that exactly the wanted nodes hold replicas, under their current
/// stores. A new node is added as a learner, filled by appends or a snapshot, and promoted. A node that lost its disk has a
/// new store id, and its old peer is removed before the promotion. Unwanted voters are removed last, so that there are
/// never too few. Each change is committed before the next.
package enum ReplicaPlan {
    /// - Parameters:
    ///   - status: all members but `me`, as the leader sees them.
    ///   - wanted: the nodes that should hold a replica.
    ///   - stores: the store each node has now, of those with a link; none is added or promoted among the others.
    ///   - mayAdd: whether another replica may be filled now.
    /// - Returns: one change, or nil if nothing is to be done or can be now.
    package static func next(
        me: RaftPeer, configuration: RaftConfiguration, status: [RaftGroup.PeerStatus], lastIndex: UInt64,
        promotionLag: UInt64, wanted: [NodeID], stores: [NodeID: StoreID], mayAdd: Bool = true
    ) -> RaftGroup.MembershipChange? {
        guard !wanted.isEmpty else { return nil }
        for learner in configuration.learners.sorted() {
            guard wanted.contains(learner.node) else { return .giveUp(learner) }
            guard let store = stores[learner.node] else { continue }
            // It lost its disk again before it was filled.
            if store.replicaNumber(of: learner.store) == nil { return .remove(learner) }
            // However short the log, it must have answered: an outdated link may name a store that is gone.
            let isFilled = status.contains {
                $0.peer == learner && $0.isReachable && $0.matchIndex > 0 && $0.matchIndex + promotionLag >= lastIndex
            }
            guard isFilled else { continue }
            let former = configuration.voters.sorted().first { $0.node == learner.node }
            return former.map { .remove($0) } ?? .promote(learner)
        }
        let members = configuration.voters + configuration.learners
        for node in wanted.sorted() where node != me.node {
            guard let store = stores[node],
                !members.contains(where: { $0.node == node && store.replicaNumber(of: $0.store) != nil }),
                let peer = newPeer(node, store, configuration)
            else { continue }
            // Nobody goes meanwhile: the node's vote may be that of a lost disk.
            return mayAdd ? .addLearner(peer) : nil
        }
        return surplus(me: me, configuration: configuration, status: status, wanted: wanted).map { .giveUp($0) }
    }

    /// Uses the store's first identity that has never been removed from this group.
    private static func newPeer(_ node: NodeID, _ store: StoreID, _ configuration: RaftConfiguration) -> RaftPeer? {
        for number in 0..<StoreID.replicaNumbers {
            let peer = RaftPeer(node: node, store: store.replica(number))
            if !configuration.tombstones.contains(peer) { return peer }
        }
        return nil
    }

    /// A surplus voter to remove, unreachable ones first. Never the leader, which must hand over first.
    private static func surplus(
        me: RaftPeer, configuration: RaftConfiguration, status: [RaftGroup.PeerStatus], wanted: [NodeID]
    ) -> RaftPeer? {
        guard configuration.learners.isEmpty, isComplete(configuration, wanted: wanted) else { return nil }
        guard !status.contains(where: { $0.lacksState && wanted.contains($0.peer.node) }) else { return nil }
        let unwanted = configuration.voters.filter { $0 != me && !wanted.contains($0.node) }.sorted()
        return unwanted.first { peer in status.contains { $0.peer == peer && !$0.isReachable } } ?? unwanted.first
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
