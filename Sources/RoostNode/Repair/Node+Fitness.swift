import Logging
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// Nodes tell each other which partitions they are unfit to lead, so that leadership goes to healthy replicas.
extension Node {
    /// A damaged row is usually repaired within a round trip, which is no reason to move leadership.
    private static let patience: UInt64 = 2_000_000_000

    /// Tells Raft and the other nodes what has changed.
    func tellFitness() {
        let now = context.clock.now()
        var rebuilt: [PartitionID] = []
        for (id, target) in replicas.rebuilding {
            let isDone = partitions[id]?.onCore { $0.state.appliedIndex >= min(target, $0.raft.lastIndex) } ?? false
            if isDone { rebuilt.append(id) }
        }
        for id in rebuilt { replicas.rebuilding[id] = nil }
        let holed = repairs.partitions.filter { id in
            repairs.oldest(of: id).map { now >= $0 + Self.patience } ?? false
        }
        let unfit = Set(holed).union(replicas.rebuilding.keys).sorted()
        // Tell the group directly: a rebuild shorter than a tick never shows up in the comparison below.
        for id in rebuilt.sorted() where !unfit.contains(id) { partitions[id]?.onCore { $0.receive(.fitness(true)) } }
        let said = Unfitness(isFull: disk.isFull, partitions: unfit, unfilled: unfilledHere)
        guard said != disk.unfitness else { return }
        let before = Set(disk.unfitness.partitions)
        disk.unfitness = said
        for partition in sortedPartitions where before.contains(partition.id) != unfit.contains(partition.id) {
            let isFit = !unfit.contains(partition.id)
            partition.onCore { $0.receive(.fitness(isFit)) }
        }
        for node in peers.keys.sorted() where node != me && isUp(node) { tellFitness(to: node) }
    }

    /// Also when a link comes up.
    func tellFitness(to node: NodeID) {
        let (isFull, partitions) = (disk.unfitness.isFull, disk.unfitness.partitions)
        let unfilled = UInt32(clamping: disk.unfitness.unfilled)
        send(control: .repair(.unfit(isFull: isFull, partitions: partitions, unfilled: unfilled)), to: node)
    }

    func unfit(_ node: NodeID, _ said: Unfitness) {
        let wasFull = neighbours[node]?.unfitness.isFull ?? false
        neighbours[node, default: Neighbour()].unfitness = said
        if said.isFull != wasFull {
            let news = said.isFull ? "its disk is full, it leads nothing" : "it can write again"
            context.logger.notice("\(node): \(news)")
        }
        for partition in sortedPartitions { tellUnfit(partition) }
    }

    /// Tells a group which peers are unfit to lead it.
    func tellUnfit(_ partition: Partition) {
        let nodes = neighbours.keys.sorted().filter { !mayLead($0, partition.id) }
        partition.onCore { if $0.raft.unfitNodes != nodes { $0.receive(.peersUnfit(nodes)) } }
    }

    func mayLead(_ node: NodeID, _ partition: PartitionID) -> Bool {
        guard let unfit = neighbours[node]?.unfitness else { return true }
        return !unfit.isFull && !unfit.partitions.contains(partition)
    }

    // MARK: A store that went back in time

    /// The leader reports that this store lacks entries it had confirmed, so an old copy of the disk was restored. It
    /// may have forgotten votes too, and must stop.
    func regressed(_ id: PartitionID, term: UInt64, store: StoreID, confirmed: UInt64, says node: NodeID) {
        guard let partition = partitions[id], store == partition.me.store else { return }
        // Entries confirmed in another term may have been truncated legitimately, so only compare within the term.
        let has = partition.onCore { partition in
            partition.raft.term == term && partition.raft.leader?.node == node ? partition.raft.lastIndex : nil
        }
        guard let has, has < confirmed else { return }
        condemn("partition \(id): it has only \(has) of \(confirmed) entries that it had confirmed to \(node)")
    }

    /// Exits. The next start sets the database aside.
    func condemn(_ reason: String) {
        context.storage.store.condemn(reason)
        fail(
            "the database is damaged: \(reason); the next start sets it aside and fills a new one from the other "
                + "replicas")
    }
}

/// What a node should not be made to lead.
struct Unfitness: Sendable, Equatable {
    var isFull = false
    /// Ascending.
    var partitions: [PartitionID] = []
    /// Replicas that it should hold, and that have no vote there.
    var unfilled = 0
}
