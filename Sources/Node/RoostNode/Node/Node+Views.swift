internal import RoostChat
import RoostCore
import RoostStorageAPI

/// What operators see of the node.
extension Node {
    package func view() async -> NodeView {
        var view = NodeView(
            cluster: configuration.cluster, clusterID: ring.record?.clusterID ?? .zero, node: context.id,
            phase: life.phase, waitingFor: startup.waitingFor, members: gossip.swim.allMembers.map(ring.view),
            ringVersion: ring.version, replication: ring.replication,
            partitions: replicas.all.map { partitionView(of: $0) }, links: linkViews,
            presenceVersions: gossip.presence.versions, onlineDevices: gossip.presence.onlineDevices,
            localSessions: users.deviceCount, unfilled: mover.unfilled, filling: mover.filling, storage: storageView,
            ring: ring.newest?.members ?? [], leaderless: context.allPartitions.filter { !hasWorkingLeader($0) },
            problems: problems, recent: recent.view(recent.totals(context)), refused: startup.refusedPeers)
        // Combine what nodes report with what local leaders see.
        view.unfilledEverywhere = max(unfilled + fitness.unfilledElsewhere, view.filling.reduce(0) { $0 + $1.replicas })
        view.alerts = features.all.flatMap(\.alerts) + stampAlerts
        view.repelsClients = disk.isStalled && !fitness.areOthersNoBetter
        view.replicationInFile = ring.replicationInFile
        view.successor = startup.successor
        view.isRehearsal = life.isRehearsal
        (view.unsettled, view.awaited) = mover.unsettled
        return view
    }

    var linkViews: [LinkInfo] {
        context.transport.linkInfo().map { info in
            var info: LinkInfo = info
            info.isRelayed = links.isRelayed(info.node)
            return info
        }
    }

    /// A replica that has no link to its leader hears of it only through the relay.
    private func partitionView(of replica: Partition) -> NodeView.PartitionView {
        var view: NodeView.PartitionView = replica.onCore { $0.view() }
        if view.leader == nil, let leader = streams.leader(of: replica.id), links.isRelayed(leader),
            !streams.isLeaderless(replica.id)
        {
            view.leader = leader
        }
        return view
    }

    /// The last known leader stays on record until another is elected, which never happens without a majority.
    private func hasWorkingLeader(_ id: PartitionID) -> Bool {
        func answers(_ node: NodeID) -> Bool { node == context.id || links.isReachable(node) }
        let replica = replicas[id].map { partitionView(of: $0) }
        guard let leader = replica == nil ? streams.leader(of: id) : replica?.leader else { return false }
        let voters =
            replica?.replicas.filter(\.isVoter).map(\.node) ?? (ring.layout.isEmpty ? [leader] : ring.holders(of: id))
        return answers(leader) && 2 * voters.count(where: answers) > voters.count
    }

    package var storageView: NodeView.Storage {
        var view = NodeView.Storage()
        view.isFull = writer.isFull
        view.isStalled = disk.isStalled
        view.damagedRows = context.counters.damagedRows.value
        view.repairedRows = context.counters.repairedRows.value
        view.waitingRows = repairs.waitingRows
        view.losses = context.storage.store.losses
        view.statesRebuilt = context.counters.statesRebuilt.value
        view.scrubbedRows = scrub.scrubber.rows
        view.scrubProgress = scrub.scrubber.progress
        view.scrubStartedAt = scrub.scrubber.passStartedAt
        view.lastScrubAt = scrub.scrubber.lastPassAt
        return view
    }

    /// Conflicts that only an operator can settle, because no node can tell which side is right. One line each, which
    /// says what to do.
    package var problems: [String] {
        let alone = keeper.refills.partitions.filter { id in
            replicas[id]?.onCore { $0.memberNodes }.allSatisfy { $0 == context.id } ?? false
        }
        let damage = """
            \(context.id) has damaged tables in \(alone.count) of its partitions, and there is no other replica to fill \
            them from. Restore a backup: see docs/operating/backup.md
            """
        let others: [String?] = [alone.isEmpty ? nil : damage, clock.problem, oldCopyGuard.problem, startup.problem]
        return keeper.quarantine.problems + others.compactMap(\.self)
    }
}

extension Partition {
    func view() -> NodeView.PartitionView {
        let status = raft.peerStatus
        let configuration = raft.configuration
        let replicas =
            (configuration.voters.map { ($0, true) } + configuration.learners.map { ($0, false) })
            .sorted { $0.0 < $1.0 }
            .map { peer, isVoter in
                NodeView.Replica(
                    node: peer.node, isVoter: isVoter,
                    matchIndex: peer == me
                        ? (isLeader ? raft.persistedIndex : nil) : status.first { $0.peer == peer }?.matchIndex)
            }
        return NodeView.PartitionView(
            id: id, leader: raft.leader?.node, term: RaftTerm.number(of: raft.term), replicas: replicas,
            lastIndex: raft.lastIndex,
            commitIndex: raft.commitIndex, appliedIndex: state.appliedIndex,
            conversations: state.conversationCount, accounts: state.accountCount, hibernating: raft.isHibernating)
    }
}
