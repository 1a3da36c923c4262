internal import RoostChat
internal import RoostCore
internal import RoostNode
internal import RoostStorage

/// Tracks unrepaired disk damage, so that faults stay within what Roost promises to survive: every partition keeps a
/// majority of intact disks. A damaged table counts, because a compacted log cannot rebuild it.
struct DamageBook {
    private struct Damage {
        var node: NodeID
        var store: StoreID
        var partition: PartitionID
        /// A log index, or nil for a state table.
        var index: UInt64?
    }

    private let cluster: SimulationCluster
    private var damages: [Damage] = []
    /// The nodes that have lost their disks since all was last whole.
    private var lostNodes: Set<NodeID> = []
    private var seenCondemned = 0
    private var checkedAt: UInt64 = 0

    init(cluster: SimulationCluster) { self.cluster = cluster }

    private var tolerable: Int { (cluster.replication.lowerBound - 1) / 2 }

    // MARK: What may be done

    /// Whether the disk of a node may be lost now.
    mutating func mayLose(_ node: NodeID) -> Bool {
        mend()
        guard !cluster.isChanging else { return isBearableAnywhere(node) }
        let disks = cluster.disks()
        // A partition with no running replica may be down to its last disk.
        guard disks.count == cluster.configuration.partitions else { return false }
        return disks.allSatisfy { partition, disks in
            !disks.wanted.contains(node) || isBearable(node, partition, disks)
        }
    }

    private func isBearable(_ node: NodeID, _ partition: PartitionID, _ disks: SimulationCluster.Disks) -> Bool {
        guard !cluster.isChanging else { return isBearableAnywhere(node) }
        let damaged = damages.filter { $0.partition == partition }.map(\.node)
        return Set(disks.lost + damaged + [node]).count <= tolerable
    }

    /// While the ring changes, any nodes may come to share a partition.
    private func isBearableAnywhere(_ node: NodeID) -> Bool {
        lostNodes.union(damages.map(\.node) + [node]).count <= tolerable
    }

    var hasDamagedRows: Bool { !damages.isEmpty }

    mutating func lost(_ node: NodeID) { lostNodes.insert(node) }

    /// Flips a bit in a row that is replicated or uncommitted. Returns where, or nil if no row is safe to damage.
    mutating func flipBit(at node: NodeID, using generator: inout SeededGenerator) throws -> String? {
        mend()
        let candidates = cluster.disks().filter { $0.value.wanted.contains(node) && isBearable(node, $0.key, $0.value) }
            .sorted { $0.key < $1.key }
        guard let store = cluster.stores[node], let disk = cluster.disk(of: node),
            let (partition, disks) = candidates.randomElement(using: &generator)
        else { return nil }
        guard Int.random(in: 0...3, using: &generator) > 0 else {
            let tables = ["members", "cursors", "message_ids", "accounts", "send_orders", "conversations"]
            guard let table = tables.randomElement(using: &generator),
                try disk.damageState(partition: partition, table: table)
            else { return nil }
            damages.append(Damage(node: node, store: store, partition: partition, index: nil))
            cluster.damagedTables.insert(node)
            return "\(node), partition \(partition), \(table)"
        }
        let number = generator.next()
        let after = Int.random(in: 0...3, using: &generator) == 0 ? disks.committed : 0
        guard
            let index = try disk.flipBit(
                partition: partition, after: after, through: after > 0 ? .max : disks.committed, choosing: number)
        else { return nil }
        damages.append(Damage(node: node, store: store, partition: partition, index: index))
        return "\(node), partition \(partition), index \(index)"
    }

    // MARK: What is left

    private mutating func mend() {
        let left = damages.filter { !isMended($0) }
        damages = left
    }

    private func isMended(_ damage: Damage) -> Bool {
        guard cluster.stores[damage.node] == damage.store, let disk = cluster.disk(of: damage.node) else { return true }
        do throws(StoreError) {
            let loaded = try disk.loadPartition(damage.partition)
            guard !loaded.lacksState else { return false }
            guard let index = damage.index else {
                let applied = try disk.wholeState(damage.partition).appliedIndex
                return loaded.stateDamage == nil && applied > 0
            }
            _ = try disk.entry(partition: damage.partition, index: index)
            return true
        } catch {
            return false
        }
    }

    /// The nodes whose disks were lost or damaged since all disks were last intact. Rechecked once a second.
    mutating func damagedNodes() -> Set<NodeID> {
        if cluster.condemned.count != seenCondemned {
            seenCondemned = cluster.condemned.count
            lostNodes.formUnion(cluster.condemned.keys)
        }
        if !lostNodes.isEmpty || !damages.isEmpty, cluster.executor.now >= checkedAt + 1_000_000_000 {
            checkedAt = cluster.executor.now
            _ = unmended()
        }
        return lostNodes.union(damages.map(\.node))
    }

    /// One line per unrepaired damage.
    mutating func unmended() -> [String] {
        mend()
        var found = damages.map { damage in
            "\(damage.node), partition \(damage.partition): "
                + (damage.index.map { "row \($0) is still damaged" } ?? "a table is still damaged")
        }
        let disks = cluster.disks()
        if disks.count < cluster.configuration.partitions { found.append("a partition has no replica that runs") }
        for (partition, disks) in disks.sorted(by: { $0.key < $1.key }) {
            let voters = disks.voters.map(\.name).joined(separator: " ")
            for node in disks.lost {
                found.append("\(node), partition \(partition): it is not filled; voters: \(voters)")
            }
        }
        if found.isEmpty, !cluster.isChanging { lostNodes = [] }
        return found
    }
}
