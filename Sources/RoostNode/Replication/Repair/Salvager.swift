import Logging
internal import RoostChat
package import RoostCore
import RoostStorageAPI

/// Repairs a replica that is its partition's only voter, and so has nobody to fetch a good copy from. The replica stays
/// stopped while the store corrects what it can and gives up the rest.
final class Salvager: NodePart {
    /// After so many in a row that have left damage, the replica waits for another one like any other.
    private static let maxAttempts: Int = 3
    /// A salvage that finds nothing so soon after the last one is followed by a pause, in nanoseconds.
    private static let pause: UInt64 = 1_000_000_000

    let life: NodeLife
    private let replicas: Replicas
    private let writer: Writer
    private let ring: RingKeeper
    private let repairs: Repairs
    /// The salvages of each partition since its replica last started.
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

    /// Any partition that can be salvaged here. A salvage also finds the damaged rows of the others.
    var anyOnlyCopy: PartitionID? { replicas.all.first { $0.onCore { $0.isOnlyCopy } }?.id }

    /// Returns true if the partition that was just loaded is salvaged first. It is loaded again afterwards.
    /// - Parameter reported: the damage for which its replica was stopped.
    func takesOver(_ id: PartitionID, _ restored: RestoredPartition, reported: String?, founding: RaftConfiguration)
        -> Bool
    {
        let attempt = attempts.removeValue(forKey: id) ?? 0
        let group = restored.allConfigurations.last ?? founding
        let isOnlyVoter = group.voters.count == 1 && isLocalReplica(group.voters[0], of: id)
        // A row that is missing may be the configuration that says so.
        guard isOnlyVoter || !restored.missing.isEmpty && ring.holders(of: id) == [me], attempt < Self.maxAttempts,
            !configuration.planted.contains(.onlyCopyNotSalvaged),
            let damage = reported ?? restored.damage(of: id), replicas.beginLoading(id)
        else { return false }
        attempts[id] = attempt + 1
        context.logger.error("\(damage); there is no other copy of partition \(id), so it is salvaged")
        // It may also have made a learner a voter.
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

    /// A replica that is being filled can begin with an old configuration. That may name an earlier replica on this
    /// node, which has since been given back or lost with its disk.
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
        // The replica tells the node which keys are left when it starts.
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

    /// Twice a second, acts on the damage that the store has met with no caller to tell.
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
    /// A replica without other copies waits for one of them to repair it.
    package static let onlyCopyNotSalvaged = Self(bit: 94)
}
