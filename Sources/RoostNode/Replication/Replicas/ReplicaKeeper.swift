import Logging
internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Loads, rebuilds and deletes local replicas. Only the founding or a leader creates one, and only a committed entry
/// removes it.
final class ReplicaKeeper: NodePart {
    /// The log is deleted from its end in small steps, so that the rest is always a valid log.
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
    /// By partition.
    private var founding: [RaftConfiguration] = []
    /// The replica identities under which leaders have addressed this node.
    private var wanted: [PartitionID: StoreID] = [:]
    /// Replicas that failed to load. Leaders' messages do not trigger another attempt until the pause is over.
    private var resting: Set<PartitionID> = []
    /// Partitions whose tables are being emptied.
    private var clearing: Set<PartitionID> = []
    /// Damage in tables that the log cannot rebuild. They stay as they are until a snapshot replaces them.
    private var damagedTables: [PartitionID: String] = [:]
    /// Partitions being rebuilt, and the index that each must reach before it may lead.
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

    // MARK: Coming

    /// Loads the replicas that this node has or that the record gives it, and resumes interrupted deletions.
    func start(_ record: FoundingRecord) {
        founding = record.configurations
        for id in deleting { continueDeleting(id) }
        for id in context.allPartitions { load(id) }
    }

    /// Handles a message for a replica that does not exist here under that identity: a leader has just added it.
    func consider(_ envelope: RaftEnvelope) {
        let id = envelope.partition
        guard envelope.message.isOfLeader, Int(id.value) < founding.count,
            let number = number(of: envelope.toStore), !replicas.loading.contains(id), rebuilding[id] == nil,
            !repairs.isRepairing(id)
        else { return }
        if let given = life.facts.givenBack(in: id), number < given.number || given.isBeingDeleted { return }
        if let partition = replicas[id] {
            // The removal of the older one is committed, or the leader could not have made this one.
            guard let own = self.number(of: partition.me.store), number > own else { return }
            restart(partition, after: PartitionWrite(partition: id))
        }
        wanted[id] = envelope.toStore
        load(id)
    }

    /// Its last rows must be written before it is loaded, or the tables would get ahead of the new replica's state.
    func restart(_ partition: Partition, after last: PartitionWrite) {
        let id = partition.id
        end(partition)
        replicas.beginLoading(id)
        write(last, .now) {
            $0.replicas.endLoading(id)
            $0.load(id)
        }
    }

    /// Loads the partition off the core executor and starts its replica. Rows without which it cannot start are asked
    /// of other replicas first; damaged tables are rebuilt. Nothing is loaded that is about
    /// to be cleared or deleted.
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

    /// The local replica's identity, from its log and the leader. Nil if this node should have no replica: there is no
    /// data, the founding placed it elsewhere, and no leader has asked for it.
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

    /// A state row is damaged. Stops the replica, and has its tables built anew: from the log if that is whole, and
    /// otherwise from a snapshot. The other replicas keep serving.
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

    /// The partitions whose rebuilding has ended since the last call, ascending.
    func takeRebuilt() -> [PartitionID] {
        let done = rebuilding.filter { id, target in
            replicas[id]?.onCore { $0.state.appliedIndex >= min(target, $0.raft.lastIndex) } ?? false
        }
        for id in done.keys { rebuilding[id] = nil }
        return done.keys.sorted()
    }

    // MARK: Going

    /// Replicas that are unwanted or missing from their configuration ask whether they were removed.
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

    /// Answers such a question.
    func asked(whetherRemoved peer: RaftPeer, from id: PartitionID) {
        guard let partition = replicas[id] else { return }
        if partition.onCore({ $0.raft.isTombstone(peer) }) {
            // The peer must not delete a history that this replica lacks.
            quarantine.tellHistory(of: partition, to: peer.node, asks: false)
            links.send(control: .ring(.wasRemoved(partition: id, store: peer.store)), to: peer.node)
        } else if !ring.holders(of: id).contains(peer.node) {
            partition.onCore { $0.bury(peer) }
        }
    }

    /// Handles the answer that a replica was removed.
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

    /// Deletes a replica that a committed entry has removed. Syncs that fact first, so that a restart does not mistake
    /// the remains for a replica.
    func giveBack(_ id: PartitionID) {
        guard let partition = replicas[id] else { return }
        let given = GivenBack(partition: id, number: (number(of: partition.me.store) ?? 0) + 1, isBeingDeleted: true)
        let last = partition.onCore { $0.raft.lastIndex }
        end(partition)
        (wanted[id], rebuilding[id]) = (nil, nil)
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
    /// That of the base, and those after it.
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
