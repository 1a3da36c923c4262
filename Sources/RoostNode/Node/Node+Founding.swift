import Logging
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// A node that is not ready yet.
struct Startup {
    /// Ticks since all replicas were loaded.
    var ticks = 0
    /// Ticks since it began to serve.
    var servingTicks = 0
    var isReady = false
    /// The last reason for waiting that was logged.
    var said: String?
    var waiters: [@Sendable () -> Void] = []
}

/// From a blank database to replicas that serve.
extension Node {
    func perform(_ actions: [Founding.Action]) {
        for action in actions {
            switch action {
            case .save(let wanted):
                facts.promised = wanted.promised
                facts.founded = wanted.founded
                if let ring = wanted.ring { facts.ring = ring }
                saveFacts { node in
                    var more: [Founding.Action] = []
                    node.founding.saved(into: &more)
                    node.perform(more)
                }
            case .send(let message, let node): send(control: .founding(message), to: node)
            case .founded(let record): founded(record)
            case .report(let line): context.logger.warning("\(line)")
            }
        }
    }

    func saveFacts(_ then: @escaping @Sendable (isolated Node) -> Void) {
        context.storage.saveFacts(facts) { [weak self] result in
            self?.onCore { node in
                switch result {
                case .success: then(node)
                case .failure(.full):
                    // Retry. The caller must not proceed until the facts are on disk.
                    node.schedule(afterMilliseconds: 1_000) { $0.saveFacts(then) }
                case .failure(let error): node.storageFailed(error, doing: "writing the node's identity")
                }
            }
        }
    }

    /// Loads the replicas that the record gives this node, off the core executor.
    private func founded(_ record: FoundingRecord) {
        guard self.record == nil else { return }
        guard Int(record.partitions) == configuration.partitions else {
            fail(
                "cluster.json says \(configuration.partitions) partitions, the cluster was founded with "
                    + "\(record.partitions): put that number back")
            return
        }
        let isFounder = record.members.contains { $0.node == me }
        if isFounder, record.configurationHash != configuration.foundingHash {
            context.logger.warning(
                "cluster.json differs from what the cluster was founded with; the cluster's own record is used")
        }
        self.record = record
        phase = .starting
        let founders = record.members.map(\.node)
        replicas.founding = Placement.layout(
            partitions: Int(record.partitions), among: founders, count: Int(record.replication))
        ring = facts.ring ?? Ring(founding: record, configuration)
        context.logger.info("loading", metadata: ["cluster_id": "\(record.clusterID)"])
        if let ring { follow(ring) }
        guard failure == nil else { return }
        let unfinished = facts.givenBack.filter(\.isBeingDeleted).map(\.partition)
        for id in unfinished { continueDeleting(id) }
        for id in replicas.founding.indices.map({ PartitionID(UInt16($0)) }) where !unfinished.contains(id) {
            loadReplica(id)
        }
    }

    /// How many ticks to wait for leaderless partitions before serving without them.
    private static let patience = 100

    /// Starts serving once there is a signing key and every partition has a leader. After `patience`, some leaders are
    /// enough.
    func checkServing() {
        guard replicas.loading.isEmpty else { return }
        let leaderless = receivers.count { $0.leader == nil }
        startup.ticks += 1
        guard leaderless == 0 || (leaderless < receivers.count && startup.ticks > Self.patience),
            !signing.keys.isEmpty
        else { return }
        if leaderless > 0 {
            context.logger.warning(
                "serving without \(leaderless) of \(receivers.count) partitions: they have no leader")
        }
        phase = .serving
        context.logger.debug("serving")
    }

    // MARK: Balance

    /// Moves leadership to the replica that the layout prefers, if that is healthy.
    func balanceLeaders() {
        guard phase == .serving else { return }
        var moved = 0
        for partition in sortedPartitions where moved < max(4, partitionCount / 32) {
            guard let preferred = layout[Int(partition.id.value)].first, preferred != me, isUp(preferred),
                neighbours[preferred]?.isDraining != true, mayLead(preferred, partition.id),
                swim.state(of: preferred)?.status == .alive, let store = peers[preferred]?.onCore({ $0.link?.store })
            else { continue }
            let target = RaftPeer(node: preferred, store: store)
            let ready = partition.onCore { partition in
                partition.isLeader && !partition.raft.isTransferring
                    && partition.raft.peerStatus.contains {
                        $0.peer == target && $0.isVoter && $0.matchIndex + 64 >= partition.raft.lastIndex
                    }
            }
            guard ready, partition.onCore({ $0.hasNothingWaiting() }) else { continue }
            moved += 1
            partition.onCore { $0.receive(.transferLeadership(to: target)) }
        }
    }
}
