import Logging
package import RoostCore
internal import RoostModel

extension Partition {
    /// On the leader: makes one membership change towards having replicas on exactly the wanted nodes and stores.
    /// - Parameters:
    ///   - heirs: the wanted nodes that may lead, best first.
    ///   - mayAdd: whether another replica may be filled now.
    func mend(wanted: [NodeID], stores: [NodeID: StoreID], heirs: [NodeID], mayAdd: Bool) {
        guard isLeader, !raft.isTransferring else { return }
        let change = ReplicaPlan.next(
            me: me, configuration: raft.configuration, status: raft.peerStatus, lastIndex: raft.lastIndex,
            promotionLag: raft.options.promotionLag, wanted: wanted, stores: stores, mayAdd: mayAdd)
        guard let change else { return handOverUnlessWanted(wanted, heirs) }
        make(change)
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
                $0.peer.node == node && $0.isVoter && $0.isReachable && $0.matchIndex + 64 >= self.raft.lastIndex
            }
        }.first
        guard let heir, hasNothingWaiting() else { return }
        receive(.transferLeadership(to: heir.peer))
    }

    /// The learners of the group this leads, and the entries that each lacks.
    var learners: [(node: NodeID, missing: UInt64)] {
        guard isLeader, !inPlace(&raft, { $0.configuration }).learners.isEmpty else { return [] }
        return raft.peerStatus.filter { !$0.isVoter }.map { ($0.peer.node, raft.lastIndex - $0.matchIndex) }
    }

    var isVoter: Bool { inPlace(&raft) { $0.configuration }.voters.contains(me) }
}

/// Refills nodes that lost their disk, and reports the progress.
extension Node {
    /// Adjusts the membership of every group that this node leads.
    func mendReplicas() {
        guard phase == .serving || phase == .starting || leaving.hasBegun else { return }
        var stores: [NodeID: StoreID] = [:]
        for (id, peer) in peers where id != me {
            if let link = peer.onCore({ $0.link }) { stores[id] = link.store }
        }
        var adding = sortedPartitions.reduce(0) { $0 + $1.onCore { $0.learners.count } }
        for partition in sortedPartitions where partition.onCore({ $0.isLeader }) {
            let wanted = layout[Int(partition.id.value)]
            let heirs = wanted.filter { isUp($0) && neighbours[$0]?.isDraining != true && mayLead($0, partition.id) }
            let mayAdd = adding < Self.fillsAtOnce
            let stores = stores
            adding += partition.onCore { partition in
                let before = partition.learners.count
                partition.mend(wanted: wanted, stores: stores, heirs: heirs, mayAdd: mayAdd)
                return max(0, partition.learners.count - before)
            }
        }
        reportFilling()
    }

    /// How many replicas this node fills at a time, so that sends are not slowed down.
    static let fillsAtOnce = 8

    /// Replicas that should be here and have no vote: blank, being filled, or not made yet.
    var unfilledReplicas: Int {
        layout.indices.count { index in
            guard layout[index].contains(me) else { return false }
            return partitions[PartitionID(UInt16(index))]?.onCore { $0.isVoter } != true
        }
    }

    /// A replica is not filled until what the features keep beside its log is here too.
    var unfilledHere: Int { features.all.reduce(unfilledReplicas) { max($0, $1.unfilledPartitions) } }

    /// Partitions led here whose replicas are not yet on the right nodes.
    private var unsettledPartitions: [Partition] {
        sortedPartitions.filter { partition in
            let wanted = layout[Int(partition.id.value)]
            return partition.onCore { $0.isLeader && !ReplicaPlan.isDone($0.raft.configuration, wanted: wanted) }
        }
    }

    /// The number of unsettled partitions, and the unreachable nodes that they wait for.
    package var unsettledView: (count: Int, awaited: [NodeID]) {
        let unsettled = unsettledPartitions
        let holders = Set(unsettled.flatMap { layout[Int($0.id.value)] })
        return (unsettled.count, holders.filter { $0 != me && !isUp($0) }.sorted())
    }

    var fillingView: [NodeView.Filling] {
        var found: [NodeID: NodeView.Filling] = [:]
        for partition in sortedPartitions {
            for (node, missing) in partition.onCore({ $0.learners }) {
                var item = found[node] ?? NodeView.Filling(node: node, replicas: 0, missingEntries: 0)
                item.replicas += 1
                item.missingEntries += missing
                found[node] = item
            }
        }
        return found.values.sorted { $0.node < $1.node }
    }

    /// Logs the start and end of a refill, on the leaders and on the node itself.
    private func reportFilling() {
        let now = Dictionary(uniqueKeysWithValues: fillingView.map { ($0.node, $0.replicas) })
        for node in Set(now.keys).union(replicas.saidFilling.keys).sorted()
        where (now[node] == nil) != (replicas.saidFilling[node] == nil) {
            if let count = now[node] {
                context.logger.notice("\(node): filling \(count) of its replicas from here")
            } else {
                context.logger.notice("\(node): its replicas that this node leads are filled")
            }
        }
        replicas.saidFilling = now
        guard replicas.loading.isEmpty, replicas.rebuilding.isEmpty, repairs.count == 0 else { return }
        let missing = unfilledReplicas
        if missing == 0, replicas.saidUnfilled > 0 {
            context.logger.notice("all replicas here are filled and vote again")
        }
        if missing > 0, replicas.saidUnfilled == 0 {
            context.logger.notice(
                "\(missing) replicas here are blank: they have no vote until the leaders have filled them")
        }
        replicas.saidUnfilled = missing
    }
}
