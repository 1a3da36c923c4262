import Logging
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// Creates and deletes local replicas. Only the founding or a leader creates one, and only a committed entry removes
/// it.
extension Node {
    /// As founded: the configuration before any entry of the log.
    func foundingConfiguration(of id: PartitionID) -> RaftConfiguration {
        guard let record, Int(id.value) < replicas.founding.count else { return RaftConfiguration(voters: []) }
        let stores = Dictionary(uniqueKeysWithValues: record.members.map { ($0.node, $0.store) })
        return RaftConfiguration(
            voters: replicas.founding[Int(id.value)].compactMap { node in
                stores[node].map { RaftPeer(node: node, store: $0) }
            })
    }

    // MARK: Coming

    /// The local replica's identity, from its log and the leader. Nil if this node should have no replica: there is no
    /// data, the founding placed it elsewhere, and no leader has asked for it.
    func identity(of id: PartitionID, _ restored: RestoredPartition) -> StoreID? {
        let given = facts.givenBack.first { $0.partition == id }?.number ?? 0
        let founder = RaftPeer(node: me, store: facts.store)
        let configurations = [foundingConfiguration(of: id)] + restored.configurations.compactMap(\.configuration)
        let mentioned = configurations.flatMap { $0.voters + $0.learners + $0.tombstones }
            .compactMap { $0.node == me ? facts.store.replicaNumber(of: $0.store) : nil }.max()
        let asked = replicas.wanted[id].flatMap { facts.store.replicaNumber(of: $0) }
        let isFounded = given == 0 && configurations[0].voters.contains(founder)
        guard isFounded || asked != nil || restored.lastIndex > 0 else { return nil }
        return facts.store.replica(max(given, mentioned ?? 0, asked ?? 0))
    }

    /// Handles a message for a replica that does not exist here under that identity: a leader has just added it.
    func considerReplica(for envelope: RaftEnvelope) {
        let id = envelope.partition
        guard envelope.message.isOfLeader, record != nil, Int(id.value) < partitionCount,
            let number = facts.store.replicaNumber(of: envelope.toStore), !replicas.loading.contains(id),
            replicas.rebuilding[id] == nil, repairs.oldest(of: id) == nil
        else { return }
        if let given = facts.givenBack.first(where: { $0.partition == id }) {
            guard number >= given.number, !given.isBeingDeleted else { return }
        }
        if let partition = partitions[id] {
            // The removal of the older one is committed, or the leader could not have made this one.
            guard let own = facts.store.replicaNumber(of: partition.me.store), number > own else { return }
            end(partition)
            // Its last rows must be written first, or the tables would get ahead of the new replica's state.
            replicas.loading.insert(id)
            write(PartitionWrite(partition: id), .now) { [weak self] in
                self?.onCore { node in
                    node.replicas.loading.remove(id)
                    node.loadReplica(id)
                }
            }
        }
        replicas.wanted[id] = envelope.toStore
        loadReplica(id)
    }

    // MARK: Going

    /// Replicas that are unwanted or missing from their configuration ask whether they were removed.
    func askForRemovals() {
        for partition in sortedPartitions {
            let id = partition.id
            let configuration = partition.onCore { inPlace(&$0.raft) { $0.configuration } }
            let isMember = configuration.voters.contains(partition.me) || configuration.learners.contains(partition.me)
            guard !isMember || !layout[Int(id.value)].contains(me) else { continue }
            if partition.onCore({ $0.raft.isTombstone(partition.me) }) {
                giveBack(id)
                continue
            }
            let others = Set(layout[Int(id.value)] + configuration.voters.map(\.node)).sorted()
            for node in others where node != me && isUp(node) {
                send(control: .ring(.isRemoved(partition: id, store: partition.me.store)), to: node)
            }
        }
    }

    func end(_ partition: Partition) {
        partition.onCore { $0.retire() }
        partitions[partition.id] = nil
        leaderChanged(partition.id, term: receivers[Int(partition.id.value)].term, leader: nil)
    }

    /// Deletes a replica that a committed entry has removed. Syncs that fact first, so that a restart does not mistake
    /// the remains for a replica.
    func giveBack(_ id: PartitionID) {
        guard let partition = partitions[id] else { return }
        let number = facts.store.replicaNumber(of: partition.me.store) ?? 0
        let last = partition.onCore { $0.raft.lastIndex }
        end(partition)
        replicas.wanted[id] = nil
        replicas.rebuilding[id] = nil
        for index in repairs.indices(of: id) { repairs.remove(id, index) }
        context.logger.debug("partition \(id): its replica was removed from here")
        facts.set(GivenBack(partition: id, number: number + 1, isBeingDeleted: true))
        saveFacts { $0.deleteReplica(id, last: last) }
        tellFitness()
    }

    /// Resumes an interrupted deletion at startup.
    func continueDeleting(_ id: PartitionID) {
        readStorage({ (store: any NodeStore) throws(StoreError) -> UInt64 in
            try store.loadPartition(id).lastIndex
        }) { node, result in
            switch result {
            case .success(let last): node.deleteReplica(id, last: last)
            case .failure(let error): node.storageFailed(error, doing: "deleting partition \(id)")
            }
        }
    }

    private func deleteReplica(_ id: PartitionID, last: UInt64) {
        write(PartitionWrite(partition: id, clearsState: true), .soon) { [weak self] in
            self?.onCore { $0.deleteLog(id, from: last) }
        }
    }

    /// The log is deleted from its end in small steps, so that the rest is always a valid log.
    private static let rowsAStep: UInt64 = 1_000

    private func deleteLog(_ id: PartitionID, from last: UInt64) {
        guard last > 0 else {
            guard let item = facts.givenBack.first(where: { $0.partition == id }) else { return }
            facts.set(GivenBack(partition: id, number: item.number, isBeingDeleted: false))
            saveFacts { _ in }
            return
        }
        let first = last > Self.rowsAStep ? last - Self.rowsAStep + 1 : 1
        write(PartitionWrite(partition: id, truncateFrom: first), .soon) { [weak self] in
            self?.onCore { $0.deleteLog(id, from: first - 1) }
        }
    }
}

extension RaftMessage {
    /// Whether only a leader sends this message.
    var isOfLeader: Bool {
        switch self {
        case .append, .heartbeat: true
        default: false
        }
    }
}
