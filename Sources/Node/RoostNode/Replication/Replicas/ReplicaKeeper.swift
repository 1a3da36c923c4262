import Logging
internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Loads, rebuilds and deletes this node's replicas. A replica is created only by the cluster's founding or by its
/// partition's leader, and is removed only by a committed log entry.
///
/// Each replica has an *identity*, which is the id of this node's database combined with a number. The number rises
/// when the node gets a new replica of a partition that it has held before.
final class ReplicaKeeper: NodePart {
    /// How many log entries one write deletes. A log is deleted from its end in small steps, so that the rest is always
    /// a valid log.
    private static let rowsAStep: UInt64 = 1_000

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let writer: Writer
    private let ring: RingKeeper
    private let repairs: Repairs
    private let fitness: Fitness
    let compactor: Compactor
    let refills: Refills
    let quarantine: Quarantine
    let salvager: Salvager
    /// For each partition, the Raft configuration with which the cluster was founded.
    private var founding: [RaftConfiguration] = []
    /// The replica identities under which leaders have addressed this node.
    private var wanted: [PartitionID: StoreID] = [:]
    /// The partitions whose replica failed to load. Leaders' messages do not trigger another attempt until a pause is
    /// over.
    private var resting: Set<PartitionID> = []
    /// The partitions whose tables are being emptied.
    private var clearing: Set<PartitionID> = []
    /// The damage that was found in each partition's tables, until the partition is loaded again. Tables that the log
    /// cannot rebuild stay as they are until a snapshot replaces them.
    private var damagedTables: [PartitionID: String] = [:]
    /// The partitions whose tables are being rebuilt, and the log index that each must reach before it may lead.
    private(set) var rebuilding: [PartitionID: UInt64] = [:]

    init(
        _ life: NodeLife, _ links: Links, _ replicas: Replicas, _ writer: Writer, _ ring: RingKeeper,
        _ repairs: Repairs, _ fitness: Fitness, _ leaders: LeaderCalls
    ) {
        compactor = Compactor(life, links, replicas, writer)
        refills = Refills(life, links, leaders, replicas, writer)
        quarantine = Quarantine(life, links, replicas)
        salvager = Salvager(life, replicas, writer, ring, repairs)
        self.life = life
        self.links = links
        self.replicas = replicas
        self.writer = writer
        self.ring = ring
        self.repairs = repairs
        self.fitness = fitness
    }

    static func of(_ node: isolated Node) -> ReplicaKeeper { node.keeper }

    var isBusy: Bool { !replicas.loading.isEmpty || !rebuilding.isEmpty || repairs.waitingRows > 0 }
    var deleting: [PartitionID] { life.facts.givenBack.filter(\.isBeingDeleted).map(\.partition) }

    private func number(of store: StoreID) -> UInt64? { life.facts.store.replicaNumber(of: store) }

    // MARK: Starting replicas

    /// Loads the replicas that this node has on disk or that the founding record assigns to it, and resumes interrupted
    /// deletions.
    func start(_ record: FoundingRecord) {
        founding = record.configurations
        for id in deleting { continueDeleting(id) }
        for id in context.allPartitions { load(id) }
    }

    /// Handles a Raft message for a replica that does not exist here under that identity. If a leader sent it, the
    /// leader has just added the replica, so this node starts it.
    func consider(_ envelope: RaftEnvelope) {
        let id = envelope.partition
        guard envelope.message.isOfLeader, Int(id.value) < founding.count,
            let number = number(of: envelope.toStore), !replicas.loading.contains(id), rebuilding[id] == nil,
            !repairs.isRepairing(id)
        else { return }
        if let given = life.facts.givenBack(in: id), number < given.number || given.isBeingDeleted { return }
        if let partition = replicas[id] {
            // A higher number replaces the running replica. The leader could not have added the new one unless the old
            // one's removal was committed.
            guard let own = self.number(of: partition.me.store), number > own else { return }
            restart(partition, after: PartitionWrite(partition: id))
        }
        wanted[id] = envelope.toStore
        load(id)
    }

    /// Stops a replica, writes `last`, and then loads the replica again. Its pending rows must be on disk before it is
    /// loaded, or the tables would get ahead of the new replica's state.
    func restart(_ partition: Partition, after last: PartitionWrite) {
        let id = partition.id
        end(partition)
        replicas.beginLoading(id)
        write(last, .now) {
            $0.replicas.endLoading(id)
            $0.load(id)
        }
    }

    /// Loads a partition on a reader thread, and starts its replica. Log entries without which it cannot start are
    /// first fetched from other replicas, and damaged tables are rebuilt. A partition that is about to be cleared or
    /// deleted is not loaded.
    func load(_ id: PartitionID) {
        guard Int(id.value) < founding.count, replicas[id] == nil, life.facts.givenBack(in: id)?.isBeingDeleted != true,
            !clearing.contains(id), !quarantine.contains(id),
            !resting.contains(id), replicas.beginLoading(id)
        else { return }
        readStorage(doing: "loading partition \(id)") { store throws(StoreError) in
            try store.loadPartition(id)
        } then: {
            $0.loaded(id, $1)
        } failed: {
            $0.rest(id, forMilliseconds: $1.isFull ? 1_000 : 30_000)
        }
    }

    private func loaded(_ id: PartitionID, _ restored: RestoredPartition) {
        replicas.endLoading(id)
        if salvager.takesOver(id, restored, reported: damagedTables[id], founding: founding[Int(id.value)]) {
            return damagedTables[id] = nil
        }
        guard repairs.allowsStart(of: id, restored) else { return }
        var restored = restored
        if let damage = damagedTables.removeValue(forKey: id) ?? restored.stateDamage {
            guard restored.base.index > 0 else { return clearState(of: id, because: damage) }
            context.counters.statesRebuilt.increment()
            context.logger.error("\(damage); filling partition \(id) again from another replica")
            restored.state = StateSnapshot()
            restored.installation = nil
        }
        start(id, restored)
    }

    private func rest(_ id: PartitionID, forMilliseconds pause: Int) {
        replicas.endLoading(id)
        resting.insert(id)
        schedule(afterMilliseconds: pause) {
            $0.resting.remove(id)
            $0.load(id)
        }
    }

    private func start(_ id: PartitionID, _ restored: RestoredPartition) {
        guard replicas[id] == nil, let identity = identity(of: id, restored), let node = life.node else { return }
        let partition = Partition(
            id: id, me: RaftPeer(node: me, store: identity), founding: founding[Int(id.value)],
            restored: restored, node: node, context: context, seed: life.generator.next())
        replicas.add(partition)
        report { $0.oldCopyGuard.started(partition) }
        if id == 0, !restored.lacksState {
            let keys = restored.state.resident[SigningKey.self].rows
            if !keys.isEmpty { report { $0.signing.learned(keys) } }
            if let known = restored.state.resident[Ring.self].rows.first { ring.learned(known) }
        }
        let unreachable = Set(links.nodes + partition.onCore { $0.memberNodes }).filter { !links.isUp($0) }.sorted()
        let stores = links.others.compactMap { node in links.store(of: node).map { (node, $0) } }
        let draining = fitness.drainingPeers + (life.phase == .draining ? [me] : [])
        let isWhole = rebuilding[id] == nil
        let isFull = writer.isFull
        if !isWhole { rebuilding[id] = restored.lastIndex }
        partition.onCore { partition in
            if !isWhole { partition.receive(.fitness(false)) }
            partition.start()
            for (node, store) in stores { partition.receive(.storeSeen(store, on: node)) }
            for node in unreachable { partition.receive(.peerUnreachable(node)) }
            for node in draining { partition.receive(.draining(node)) }
            if isFull { partition.receive(.storageFull) }
        }
        fitness.tellUnfit(partition)
        compactor.started(partition)
        if restored.lacksState { refills.start(id, resuming: restored.installation) }
    }

    /// Returns the local replica's identity, as its log and the leader's messages give it. Returns nil if this node
    /// should have no replica: there is no data, the founding placed the partition elsewhere, and no leader has asked
    /// for a replica.
    private func identity(of id: PartitionID, _ restored: RestoredPartition) -> StoreID? {
        let given = life.facts.lowestReplicaNumber(in: id)
        let founder = RaftPeer(node: me, store: life.facts.store)
        let configurations = [founding[Int(id.value)]] + restored.allConfigurations
        let mentioned = configurations.flatMap { $0.voters + $0.learners + $0.tombstones }
            .compactMap { $0.node == me ? number(of: $0.store) : nil }.max()
        let asked = wanted[id].flatMap { number(of: $0) }
        let isFounded = given == 0 && configurations[0].voters.contains(founder)
        guard isFounded || asked != nil || restored.lastIndex > 0 else { return nil }
        return life.facts.store.replica(max(given, mentioned ?? 0, asked ?? 0))
    }

    private func write(
        _ write: PartitionWrite, _ urgency: PendingWrite.Urgency, then: @escaping @Sendable (ReplicaKeeper) -> Void
    ) {
        writer.write(write, urgency, completion: callback(then))
    }

    // MARK: Damaged tables

    /// Stops a replica whose tables have a damaged row, and has the tables rebuilt: from the log if that was never
    /// compacted, and otherwise from a snapshot. The other replicas keep serving. If `id` is nil, all local replicas
    /// are rebuilt.
    func rebuildState(of id: PartitionID?, because damage: String) {
        guard let id else {
            for partition in replicas.all { rebuildState(of: partition.id, because: damage) }
            return
        }
        guard let partition = replicas[id], !partition.onCore({ $0.raft.lacksState }) else { return }
        damagedTables[id] = damage
        restart(partition, after: PartitionWrite(partition: id))
    }

    private func clearState(of id: PartitionID, because damage: String) {
        rebuilding[id] = .max
        clearing.insert(id)
        context.counters.statesRebuilt.increment()
        context.logger.error("\(damage); rebuilding the tables of partition \(id) from its log")
        write(PartitionWrite(partition: id, clearsState: true), .now) {
            $0.clearing.remove(id)
            $0.load(id)
        }
    }

    /// Returns the partitions whose rebuilding has ended since the last call, in ascending order.
    func takeRebuilt() -> [PartitionID] {
        let done = rebuilding.filter { id, target in
            replicas[id]?.onCore { $0.state.appliedIndex >= min(target, $0.raft.lastIndex) } ?? false
        }
        for id in done.keys { rebuilding[id] = nil }
        return done.keys.sorted()
    }

    // MARK: Removing replicas

    /// Asks other nodes whether a local replica was removed from its Raft group. It does so for each replica that no
    /// longer belongs on this node, or that is missing from its own configuration.
    func askForRemovals() {
        for partition in replicas.all {
            let id = partition.id
            let configuration = partition.onCore { inPlace(&$0.raft) { $0.configuration } }
            let isMember = configuration.voters.contains(partition.me) || configuration.learners.contains(partition.me)
            guard !isMember || !ring.holders(of: id).contains(me) else { continue }
            if partition.onCore({ $0.raft.isTombstone(partition.me) }) {
                giveBack(id)
                continue
            }
            let others = Set(ring.holders(of: id) + configuration.voters.map(\.node)).sorted()
            for node in others where node != me && links.isUp(node) {
                links.send(control: .ring(.isRemoved(partition: id, store: partition.me.store)), to: node)
            }
        }
    }

    /// Handles a peer's question whether its replica was removed from the partition's Raft group.
    func asked(whetherRemoved peer: RaftPeer, from id: PartitionID) {
        guard let partition = replicas[id] else { return }
        if partition.onCore({ $0.raft.isTombstone(peer) }) {
            // Send this replica's history first. If the peer has committed entries that conflict with it, the peer must
            // keep its data.
            quarantine.tellHistory(of: partition, to: peer.node, asks: false)
            links.send(control: .ring(.wasRemoved(partition: id, store: peer.store)), to: peer.node)
        } else if !ring.holders(of: id).contains(peer.node) {
            partition.onCore { $0.bury(peer) }
        }
    }

    /// Handles the reply that a local replica was removed. The replica is deleted, unless its history conflicts with
    /// another one. Then it is stopped, and its data is kept.
    func wasRemoved(_ store: StoreID, from id: PartitionID, says node: NodeID) {
        guard let partition = replicas[id], partition.me.store == store else { return }
        if partition.onCore({ $0.raft.hasDiverged || $0.raft.hasRival(on: node) }) {
            quarantine.setAside(partition, for: node)
        } else {
            giveBack(id)
        }
    }

    func end(_ partition: Partition) {
        partition.onCore { $0.retire() }
        replicas.remove(partition.id)
        refills.end(partition.id)
        report { $0.streams.leaderUnknown(of: partition.id) }
    }

    /// Deletes a replica that a committed entry has removed. The removal is first recorded on disk, so that a restart
    /// does not mistake the remaining rows for a replica.
    func giveBack(_ id: PartitionID) {
        guard let partition = replicas[id] else { return }
        let given = GivenBack(partition: id, number: (number(of: partition.me.store) ?? 0) + 1, isBeingDeleted: true)
        let last = partition.onCore { $0.raft.lastIndex }
        end(partition)
        wanted[id] = nil
        rebuilding[id] = nil
        repairs.forget(id)
        context.logger.debug("partition \(id): its replica was removed from here")
        life.saveFacts({ $0.set(given) }, synced: callback { $0.delete(id, last: last) })
        report { $0.reviewFitness() }
    }

    private func continueDeleting(_ id: PartitionID) {
        readStorage(doing: "deleting partition \(id)") { store throws(StoreError) in
            try store.loadPartition(id).lastIndex
        } then: {
            $0.delete(id, last: $1)
        }
    }

    private func delete(_ id: PartitionID, last: UInt64) {
        write(PartitionWrite(partition: id, clearsState: true), .soon) { $0.deleteLog(id, from: last) }
    }

    private func deleteLog(_ id: PartitionID, from last: UInt64) {
        guard last > 0 else {
            guard let given = life.facts.givenBack(in: id) else { return }
            return life.saveFacts({ $0.set(GivenBack(partition: id, number: given.number, isBeingDeleted: false)) })
        }
        let first = last > Self.rowsAStep ? last - Self.rowsAStep + 1 : 1
        write(PartitionWrite(partition: id, truncateFrom: first), .soon) { $0.deleteLog(id, from: first - 1) }
    }
}

extension RestoredPartition {
    /// The Raft configuration at the point up to which the log is compacted, followed by the configurations in later
    /// entries.
    var allConfigurations: [RaftConfiguration] {
        ([base.configuration] + configurations).compactMap { $0?.configuration }
    }
}

extension RaftMessage {
    /// Whether only a leader sends this message.
    var isOfLeader: Bool {
        switch self {
        case .append, .heartbeat, .base: true
        default: false
        }
    }
}
