import Logging
internal import RoostChat
package import RoostCore
import RoostStorageAPI

/// Repairs a damaged replica that is its partition's only voter, and so has nobody to fetch a good copy from. The
/// replica stays stopped during this *salvage*, in which the store corrects the rows that it can and gives up the rest.
final class Salvager: NodePart {
    /// The most salvages in a row that may leave damage behind. After that, the replica waits for a repair from another
    /// replica, like any other damaged one.
    private static let maxAttempts: Int = 3
    /// The pause, in nanoseconds, after a salvage that has failed, or that has found nothing shortly after the previous
    /// one.
    private static let pause: UInt64 = 1_000_000_000

    let life: NodeLife
    private let replicas: Replicas
    private let writer: Writer
    private let ring: RingKeeper
    private let repairs: Repairs
    /// The number of salvages of each partition since its replica last started.
    private var attempts: [PartitionID: Int] = [:]
    private var endedAt: [PartitionID: UInt64] = [:]

    init(_ life: NodeLife, _ replicas: Replicas, _ writer: Writer, _ ring: RingKeeper, _ repairs: Repairs) {
        self.life = life
        self.replicas = replicas
        self.writer = writer
        self.ring = ring
        self.repairs = repairs
    }

    static func of(_ node: isolated Node) -> Salvager { node.keeper.salvager }

    /// Some partition of which this node has the only copy, if there is one. Salvaging it also finds the damaged rows
    /// of the other partitions.
    var anyOnlyCopy: PartitionID? { replicas.all.first { $0.onCore { $0.isOnlyCopy } }?.id }

    /// Starts to salvage a partition that was just loaded, if it is damaged and has no other copy. Returns true in that
    /// case, and the partition is loaded again afterwards.
    /// - Parameter reported: the damage for which the partition's replica was stopped, if any.
    func takesOver(_ id: PartitionID, _ restored: RestoredPartition, reported: String?, founding: RaftConfiguration)
        -> Bool
    {
        let attempt = attempts.removeValue(forKey: id) ?? 0
        let group = restored.allConfigurations.last ?? founding
        let isOnlyVoter = group.voters.count == 1 && isLocalReplica(group.voters[0], of: id)
        // A missing log entry may be the configuration that made this replica the only voter.
        guard isOnlyVoter || !restored.missing.isEmpty && ring.holders(of: id) == [me], attempt < Self.maxAttempts,
            !configuration.planted.contains(.onlyCopyNotSalvaged),
            let damage = reported ?? restored.damage(of: id), replicas.beginLoading(id)
        else { return false }
        attempts[id] = attempt + 1
        context.logger.error("\(damage); there is no other copy of partition \(id), so it is salvaged")
        // A missing entry may also have made a learner a voter. Then another copy may exist, so no rows may be given
        // up.
        let mayGiveUp = isOnlyVoter && (restored.missing.isEmpty || group.learners.isEmpty)
        let count = context.partitionCount
        readStorage(doing: "salvaging partition \(id)") { store throws(StoreError) in
            try store.planSalvage(of: id, among: count, mayGiveUp: mayGiveUp)
        } then: {
            $0.carryOut($1, of: id)
        } failed: { me, _ in
            me.resume(id, after: Self.pause)
        }
        return true
    }

    /// Returns whether `peer` is this node's current replica of the partition. A replica that is being filled can begin
    /// with an old configuration. That may name an earlier replica on this node, which has since been deleted or lost
    /// with its disk.
    private func isLocalReplica(_ peer: RaftPeer, of id: PartitionID) -> Bool {
        guard peer.node == me, let number = life.facts.store.replicaNumber(of: peer.store) else { return false }
        return number >= life.facts.lowestReplicaNumber(in: id)
    }

    private func carryOut(_ plan: any SalvagePlan, of id: PartitionID) {
        var write = PartitionWrite(partition: id)
        write.salvage = plan
        let known = context.storage.store.losses
        writer.write(write, .now, completion: callback { $0.salvaged(id, by: plan, knownLosses: known) })
    }

    private func salvaged(_ id: PartitionID, by plan: any SalvagePlan, knownLosses: [String]) {
        let losses = context.storage.store.losses.filter { !knownLosses.contains($0) }
        let rows = plan.correctedRows + plan.abandonedRows
        context.counters.damagedRows.increment(by: UInt64(rows))
        context.counters.repairedRows.increment(by: UInt64(losses.isEmpty ? rows : plan.correctedRows))
        context.logger.notice("partition \(id): rows corrected: \(plan.correctedRows), given up: \(plan.abandonedRows)")
        for loss in losses { context.logger.error("lost for good: \(loss)") }
        // Partition 0 holds the keys that sign tokens, and some may be lost. Forget them all: when the replica starts,
        // it tells the node which are left.
        if id == 0, plan.abandonedRows > 0 { report { $0.signing.learned([]) } }
        let isRepeated = endedAt.updateValue(now, forKey: id).map { now < $0 + 2 * Self.pause } ?? false
        resume(id, after: rows == 0 && isRepeated ? Self.pause : 0)
    }

    private func resume(_ id: PartitionID, after pause: UInt64) {
        schedule(after: pause) { me in
            me.repairs.forget(id)
            me.replicas.endLoading(id)
            me.report { $0.keeper.load(id) }
        }
    }

    /// Acts on damage that the store has found but could not report to any caller. Called twice a second.
    func tick() {
        let store = context.storage.store
        for partition in replicas.all where store.distrust(of: partition.id) != nil {
            partition.onCore { if !$0.raft.lacksState { _ = $0.abandonsDistrusted() } }
        }
        guard store.hasSuspectPages, attempts.isEmpty, replicas.loading.isEmpty, let id = anyOnlyCopy else { return }
        report { $0.keeper.rebuildState(of: id, because: "a page's checksum does not match") }
    }
}

extension Partition {
    var isOnlyCopy: Bool { inPlace(&raft) { $0.configuration.voters } == [me] && !raft.lacksState }
}

extension RestoredPartition {
    /// The first sign of damage, if there is any.
    fileprivate func damage(of id: PartitionID) -> String? {
        stateDamage ?? (missing + holes).first?.description
            ?? (lacksState ? "partition \(id): its tables are behind its log" : nil)
    }
}

extension PlantedFaults {
    /// A deliberate bug for simulations: a damaged replica that has no other copies is not salvaged, but waits for
    /// another replica to repair it.
    package static let onlyCopyNotSalvaged = Self(bit: 94)
}
