import Logging
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// Replicas that are being loaded, cleared or rebuilt.
struct ReplicaWork {
    /// The nodes that held each partition at the founding.
    var founding: [[NodeID]] = []
    /// The replica identities under which leaders have addressed this node.
    var wanted: [PartitionID: StoreID] = [:]
    var loading: Set<PartitionID> = []
    /// Replicas that failed to load. Leaders' messages do not trigger another attempt until the pause is over.
    var resting: Set<PartitionID> = []
    /// Partitions whose tables are being emptied.
    var clearing: Set<PartitionID> = []
    /// Partitions being rebuilt, and the index that each must reach before it may lead.
    var rebuilding: [PartitionID: UInt64] = [:]
    /// The last logged counts: replicas being filled from here, by node, and unfilled local replicas.
    var saidFilling: [NodeID: Int] = [:]
    var saidUnfilled = 0
}

/// Loads a partition's tables, repairs them if needed, and starts the replica.
extension Node {
    /// Loads the partition off the core executor and starts its replica. Rows without which it cannot start are asked
    /// of other replicas first; damaged tables are cleared, and the log is replayed. Nothing is loaded that is about to be
    /// cleared or deleted.
    func loadReplica(_ id: PartitionID) {
        let isBeingDeleted = facts.givenBack.contains { $0.partition == id && $0.isBeingDeleted }
        guard record != nil, partitions[id] == nil, !isBeingDeleted, !replicas.clearing.contains(id),
            !replicas.resting.contains(id), replicas.loading.insert(id).inserted
        else { return }
        readStorage({ (store: any NodeStore) throws(StoreError) -> RestoredPartition in
            try store.loadPartition(id)
        }) { node, result in
            node.replicas.loading.remove(id)
            switch result {
            case .success(let restored): node.loaded(id, restored)
            case .failure(let error):
                node.storageFailed(error, doing: "loading partition \(id)")
                node.replicas.resting.insert(id)
                node.schedule(afterMilliseconds: error.isFull ? 1_000 : 30_000) {
                    $0.replicas.resting.remove(id)
                    $0.loadReplica(id)
                }
            }
        }
    }

    private func loaded(_ id: PartitionID, _ restored: RestoredPartition) {
        // A repair may have truncated the log. Stop waiting for rows beyond its end.
        for index in repairs.indices(of: id) where index > restored.lastIndex { repairs.remove(id, index) }
        for damage in restored.holes { damaged(damage) }
        guard restored.missing.isEmpty else {
            for damage in restored.missing { damaged(damage, isBlocking: true) }
            // Too many damaged rows to track: the database is beyond repair.
            guard restored.missing.allSatisfy({ repairs.contains(id, $0.index) }) else {
                return condemn("partition \(id): \(restored.missing.count) rows of its log are damaged")
            }
            context.logger.error("partition \(id): waiting for \(restored.missing.count) rows from another replica")
            return
        }
        for index in repairs.indices(of: id) where !repairs.isDamaged(id, index) { repairs.remove(id, index) }
        if let damage = restored.stateDamage {
            clearState(of: id, because: damage)
        } else {
            startReplica(id, restored)
        }
    }

    private func startReplica(_ id: PartitionID, _ restored: RestoredPartition) {
        guard partitions[id] == nil, let identity = identity(of: id, restored) else { return }
        let partition = Partition(
            id: id, me: RaftPeer(node: me, store: identity), founding: foundingConfiguration(of: id),
            restored: restored, node: self, context: context, seed: generator.next())
        partitions[id] = partition
        if id == 0 {
            if !restored.state.signingKeys.isEmpty { signing.keys = restored.state.signingKeys }
            if let ring = restored.state.ring { learned(ring) }
        }
        let configuration = partition.onCore { $0.raft.configuration }
        let members = (configuration.voters + configuration.learners).map(\.node)
        let unreachable = Set(peers.keys).union(members).filter { !isUp($0) }.sorted()
        let draining = drainingPeers + (phase == .draining ? [me] : [])
        if replicas.rebuilding[id] != nil { replicas.rebuilding[id] = restored.lastIndex }
        let full = disk.isFull
        let isWhole = replicas.rebuilding[id] == nil
        partition.onCore { partition in
            if !isWhole { partition.receive(.fitness(false)) }
            partition.start()
            for node in unreachable { partition.receive(.peerUnreachable(node)) }
            for node in draining { partition.receive(.draining(node)) }
            if full { partition.receive(.storageFull) }
        }
        tellUnfit(partition)
    }

    // MARK: Tables from the log

    /// A state row is damaged. Stops the replica, clears its tables and replays the log. The other replicas keep
    /// serving.
    func rebuildState(of id: PartitionID?, because damage: String) {
        guard let id else {
            for partition in sortedPartitions { rebuildState(of: partition.id, because: damage) }
            return
        }
        guard let partition = partitions[id] else { return }
        end(partition)
        clearState(of: id, because: damage)
    }

    /// The write is queued after all of the replica's earlier writes.
    private func clearState(of id: PartitionID, because damage: String) {
        replicas.rebuilding[id] = .max
        replicas.clearing.insert(id)
        context.counters.statesRebuilt.increment()
        context.logger.error("\(damage); rebuilding the tables of partition \(id) from its log")
        write(PartitionWrite(partition: id, clearsState: true), .now) { [weak self] in
            self?.onCore { node in
                node.replicas.clearing.remove(id)
                node.loadReplica(id)
            }
        }
    }
}
