import Logging
internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Stops the local replicas that must not take part in their Raft groups any more, and leaves their data as it is
/// (docs/internals/decisions/0043-two-histories.md).
///
/// A partition has *two histories* if its replicas have committed conflicting entries, as can happen when a node is
/// started on an old copy of its data. A replica whose history is outvoted is *set aside*, until an operator chooses
/// between the two. A replica that has broken an invariant of Raft or of applying entries stays stopped until the
/// process ends.
final class Quarantine: NodePart {
    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    /// The invariant that each stopped replica has broken.
    private var breachesByPartition: [PartitionID: String] = [:]

    init(_ life: NodeLife, _ links: Links, _ replicas: Replicas) {
        self.life = life
        self.links = links
        self.replicas = replicas
    }

    static func of(_ node: isolated Node) -> Quarantine { node.keeper.quarantine }

    var partitions: [PartitionID] { life.facts.setAside + breachesByPartition.keys.sorted() }

    func contains(_ id: PartitionID) -> Bool { breachesByPartition[id] != nil || life.facts.setAside.contains(id) }

    /// Whether this node's rows of the partition must neither be used to repair another replica, nor be repaired from
    /// one.
    func isolates(_ id: PartitionID) -> Bool { contains(id) || replicas[id]?.hasDiverged == true }

    // MARK: Two histories

    /// The partitions that are set aside, or whose replica cannot follow a leader because of its history, in ascending
    /// order.
    var diverged: [PartitionID] { (life.facts.setAside + replicas.all.filter(\.hasDiverged).map(\.id)).sorted() }

    /// Exchanges histories with each peer that is known to have a conflicting one. Called twice a second.
    func askRivals() {
        for partition in replicas.all {
            for rival in partition.onCore({ inPlace(&$0.raft) { $0.rivalPeers } }) {
                tellHistory(of: partition, to: rival.node, asks: true)
            }
        }
    }

    func tellHistory(of partition: Partition, to node: NodeID, asks: Bool) {
        let history = partition.onCore { $0.raft.history }
        links.send(
            control: .repair(.history(partition: partition.id, store: partition.me.store, history, asks: asks)),
            to: node)
    }

    func received(_ history: RaftHistory, of peer: RaftPeer, in id: PartitionID, asks: Bool) {
        guard let partition = replicas[id] else { return }
        partition.onCore { $0.receive(.history(history, of: peer)) }
        if asks { tellHistory(of: partition, to: peer.node, asks: false) }
        if partition.onCore({ $0.raft.isOutvoted }) { setAside(partition, for: peer.node) }
    }

    /// Stops a replica whose history was outvoted, and records that on disk.
    /// - Parameter node: a node that has the other history.
    func setAside(_ partition: Partition, for node: NodeID) {
        let id = partition.id
        guard replicas[id] === partition else { return }
        context.logger.error("partition \(id): \(node) has another history, and the replica here is set aside")
        partition.onCore { $0.flushState(urgent: true) }
        life.saveFacts { $0.setAside = ($0.setAside + [id]).sorted() }
        end(partition)
    }

    // MARK: Broken rules

    /// One line for each stopped replica, which names the invariant that it has broken.
    var breaches: [String] {
        breachesByPartition.sorted { $0.key < $1.key }.map { "partition \($0.key): \($0.value)" }
    }

    func stop(_ partition: Partition, forBreach breach: String) {
        // Stopping a replica makes it report the same breach again, so ignore a repeated report.
        guard replicas[partition.id] === partition, breachesByPartition[partition.id] == nil else { return }
        breachesByPartition[partition.id] = breach
        context.counters.internalErrors.increment()
        context.logger.error("partition \(partition.id): \(breach); the replica here is stopped")
        end(partition)
    }

    private func end(_ partition: Partition) {
        report {
            $0.keeper.end(partition)
            $0.reviewFitness()
        }
    }

    // MARK: What operators are told

    var problems: [String] {
        var lines: [String] = []
        let count = diverged.count
        if count > 0 {
            lines.append(
                """
                \(me) has accepted writes that the leaders lack, and cannot follow them in \(count) of its \
                partitions. Was a node started on an old copy of its data? Delete nothing, and see "Two histories" in \
                docs/operating/recovery.md
                """)
        }
        if let first = breaches.first {
            lines.append(
                """
                \(me) has stopped \(breachesByPartition.count) of its replicas, which failed an internal check \
                (\(first)). Their data is unchanged. See "A replica has stopped" in docs/operating/troubleshooting.md
                """)
        }
        return lines
    }
}

extension Partition {
    fileprivate nonisolated var hasDiverged: Bool { onCore { inPlace(&$0.raft) { $0.hasDiverged } } }
}

extension Node {
    /// Whether this node reports to operators that a partition has two histories.
    package var reportsTwoHistories: Bool { !keeper.quarantine.diverged.isEmpty }

    /// The partitions whose history on this node differs, or may differ, from their leader's.
    var unconfirmedPartitions: Set<PartitionID> {
        let running = replicas.all.filter { !$0.onCore { inPlace(&$0.raft) { $0.isHistoryConfirmed } } }
        return replicas.loading.union(life.facts.setAside).union(running.map(\.id))
    }
}
