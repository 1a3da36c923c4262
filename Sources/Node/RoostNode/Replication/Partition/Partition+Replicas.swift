import Logging
internal import RoostCore

extension Partition {
    /// On the leader: makes one membership change towards having replicas on exactly the wanted nodes and stores.
    /// - Parameters:
    ///   - heirs: the wanted nodes that may lead, best first.
    ///   - mayAdd: whether another replica may be filled now.
    /// - Returns: whether it has found a change to make.
    func mend(wanted: [NodeID], stores: [NodeID: StoreID], heirs: [NodeID], mayAdd: Bool) -> Bool {
        guard isLeader, !raft.isTransferring else { return false }
        let change = ReplicaPlan.next(
            me: me, configuration: raft.configuration, status: raft.peerStatus, wanted: wanted, stores: stores,
            mayAdd: mayAdd)
        if let change { make(change) } else { handOverUnlessWanted(wanted, heirs) }
        return change != nil
    }

    /// Records the removal of an orphan: a replica that a leader created with an entry that was later lost.
    func bury(_ peer: RaftPeer) {
        let configuration = raft.configuration
        guard isLeader, !(configuration.voters + configuration.learners).contains(peer) else { return }
        make(.giveUp(peer))
    }

    private func make(_ change: RaftGroup.MembershipChange) {
        let result = withRaft { raft, now, actions in raft.changeMembership(change, now: now, into: &actions) }
        switch result {
        case .success: context.logger.debug("partition \(id): \(change)")
        case .failure(.notReady), .failure(.notLeader), .failure(.notCaughtUp), .failure(.tooFewLeft):
            break  // Asked again soon.
        case .failure(let refusal): context.logger.warning("partition \(id): \(change) is refused: \(refusal)")
        }
    }

    /// A leader cannot remove itself, so an unwanted one hands over first.
    private func handOverUnlessWanted(_ wanted: [NodeID], _ heirs: [NodeID]) {
        guard !wanted.contains(me.node), ReplicaPlan.isComplete(raft.configuration, wanted: wanted) else { return }
        let status = raft.peerStatus
        let heir = heirs.lazy.compactMap { node in
            status.first {
                $0.peer.node == node && $0.isVoter && $0.isReachable && !$0.lacksState
                    && $0.matchIndex + 64 >= self.raft.lastIndex
            }
        }.first
        guard let heir, hasNothingWaiting() else { return }
        receive(.transferLeadership(to: heir.peer))
    }

    /// The peers that are being filled in the group this leads, and the entries that each lacks.
    var filling: [(node: NodeID, missing: UInt64)] {
        guard isLeader else { return [] }
        return inPlace(&raft) { $0.peerStatus }.filter { !$0.isVoter || $0.lacksState && $0.isReachable }
            .map { ($0.peer.node, raft.lastIndex - $0.matchIndex) }
    }

    /// Those of voters and learners.
    var memberNodes: [NodeID] { inPlace(&raft) { $0.configuration.voters + $0.configuration.learners }.map(\.node) }

    var isVoter: Bool { inPlace(&raft) { $0.configuration }.voters.contains(me) }
    /// Whether it counts towards a commit.
    var isFilled: Bool { isVoter && !raft.lacksState }
}
