internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Compacts the logs of this node's replicas. It moves each log's *base*, the last entry that Raft has dropped,
/// forward. The storage then *sweeps*: in small steps, it deletes the rows up to the base that are no longer needed.
///
/// Every replica compacts by itself, because any of them may lead next. It holds entries back for a while for a member
/// that is behind, so nodes tell each other how far their logs reach. They report only what has changed, so an idle
/// cluster is silent.
final class Compactor: NodePart {
    /// How many bytes of held entries one read searches for deletions of accounts.
    private static let searchedAtOnce = 256 << 10
    /// A linked peer counts as catching up for this long after its log has last grown, in nanoseconds.
    private static let progressTimeout: UInt64 = 30_000_000_000
    /// The pause between two steps of the sweep, so that most commits of a busy node include no such step.
    private static let pauseMilliseconds = 4
    /// The most partitions that take part in one step of the sweep. They share the database pages that its commit
    /// writes.
    private static let sweptAtOnce: Int = 32

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let writer: Writer
    private var rules: [PartitionID: CompactionRule] = [:]
    /// For each peer and partition, the last committed entry that the peer has reported, and when it did so.
    private var heard: [NodeID: [PartitionID: (index: UInt64, at: UInt64)]] = [:]
    /// For each peer and partition, the last committed entry that this node has reported to the peer.
    private var told: [NodeID: [PartitionID: UInt64]] = [:]
    /// The partitions that need another step of the sweep. Writing a partition's base to the storage performs one step.
    private var unswept = UniqueQueue<PartitionID>()
    private var isSweeping = false
    /// How many partitions have not finished the current step of the sweep.
    private var unfinished: Int = 0
    /// Whether the current step has failed for some partition.
    private var hasFailed: Bool = false
    private var unsearched = UniqueQueue<PartitionID>()
    private var isSearching = false

    init(_ life: NodeLife, _ links: Links, _ replicas: Replicas, _ writer: Writer) {
        self.life = life
        self.links = links
        self.replicas = replicas
        self.writer = writer
    }

    static func of(_ node: isolated Node) -> Compactor { node.keeper.compactor }

    /// Begins to compact a replica that has just started, and resumes its sweep, which may have been interrupted.
    func started(_ partition: Partition) {
        rules[partition.id] = CompactionRule(hold: UInt64(configuration.durability.logHoldSeconds) * 1_000_000_000)
        if partition.onCore({ $0.raft.baseIndex > 0 }) { sweep(partition.id) }
    }

    /// Runs a round of compaction if one is due. Called every 100 ms.
    func tick(_ tick: UInt64) {
        let period = UInt64(configuration.durability.compactionMilliseconds + 99) / 100
        guard period > 0, tick % period == 0 else { return }
        tellProgress()
        guard !writer.isFull else { return }
        // The sweep begins after all reviews, so that the partitions share its first step.
        let wasSweeping = exchange(&isSweeping, with: true)
        for partition in replicas.all { review(partition) }
        if !wasSweeping { sweepNext() }
        if !isSearching { searchNext() }
    }

    private func review(_ partition: Partition) {
        let id = partition.id
        guard let written = partition.onCore({ $0.compactable }) else { return }
        let others = partition.onCore { $0.memberNodes }.filter { $0 != me }
        let shared: UInt64 = others.map { heard[$0]?[id]?.index ?? 0 }.min() ?? written
        let advancing: UInt64 = others.compactMap { progress(of: $0, in: id) }.min() ?? written
        guard let target = rules[id]?.target(written: written, shared: shared, advancing: advancing, now: now) else {
            return
        }
        compact(id, through: target)
        if rules[id]?.unsearched(base: partition.onCore { $0.raft.baseIndex }) != nil { unsearched.append(id) }
    }

    /// Drops a log's entries up to `index`, but only those whose effects are already stored in the tables on disk.
    /// Until the new base is written, the disk merely has more entries than Raft uses.
    func compact(_ id: PartitionID, through index: UInt64) {
        let count = replicas[id]?.onCore { partition -> UInt64 in
            let former = partition.raft.baseIndex
            _ = partition.raft.compact(through: min(index, partition.compactable ?? 0))
            return partition.raft.baseIndex - former
        }
        guard let count, count > 0 else { return }
        context.counters.entriesCompacted.increment(by: count)
        sweep(id)
    }

    // MARK: The other replicas

    private func tellProgress() {
        var news: [NodeID: [LogProgress]] = [:]
        for partition in replicas.all {
            let progress = LogProgress(partition: partition.id, index: partition.onCore { $0.raft.syncedCommitIndex })
            for node in partition.onCore({ $0.memberNodes }) where node != me && links.isUp(node) {
                let former = told[node, default: [:]].updateValue(progress.index, forKey: partition.id)
                if former != progress.index { news[node, default: []].append(progress) }
            }
        }
        for (node, list) in news.sorted(by: { $0.key < $1.key }) {
            links.send(control: .repair(.progress(list)), to: node)
        }
    }

    /// Returns how far the peer's log reaches, or nil unless the peer is linked and its log has grown lately.
    private func progress(of node: NodeID, in id: PartitionID) -> UInt64? {
        guard let (index, at) = heard[node]?[id], links.isUp(node), now < at + Self.progressTimeout else { return nil }
        return configuration.planted.contains(.baseNotKept) ? nil : index
    }

    func received(_ list: [LogProgress], from node: NodeID) {
        for progress in list where Int(progress.partition.value) < context.partitionCount {
            heard[node, default: [:]][progress.partition] = (progress.index, now)
        }
    }

    func linkUp(_ node: NodeID) { told[node] = nil }
    func forget(_ node: NodeID) {
        heard[node] = nil
        told[node] = nil
    }

    // MARK: Deleted accounts in held entries

    /// Searches the next partition's held entries for the deletion of an account. Entries up to such a deletion are
    /// dropped without waiting for other members. The search reads the log, instead of noting deletions as they are
    /// applied, so that a restart forgets none.
    private func searchNext() {
        isSearching = false
        while let id = unsearched.popFirst() {
            guard let base = replicas[id]?.onCore({ $0.raft.baseIndex }), let range = rules[id]?.unsearched(base: base)
            else { continue }
            return search(range, of: id)
        }
    }

    private func search(_ range: ClosedRange<UInt64>, of id: PartitionID) {
        isSearching = true
        readStorage(doing: "reading the log of partition \(id)") { store throws(StoreError) in
            let entries = try store.entries(
                partition: id, from: range.lowerBound, through: range.upperBound, maxBytes: Self.searchedAtOnce)
            return (entries.last?.index, entries.last { $0.stamped?.command.erasesAccount == true }?.index)
        } then: { (me, found: (last: UInt64?, erasure: UInt64?)) in
            if let last = found.last {
                me.rules[id]?.searched(through: last)
                if last < range.upperBound { me.unsearched.append(id) }
            }
            if let erasure = found.erasure { me.compact(id, through: erasure) }
            me.searchNext()
        } failed: { me, _ in
            me.searchNext()
        }
    }

    // MARK: Sweeping

    func sweep(_ id: PartitionID) {
        unswept.append(id)
        if !isSweeping { sweepNext() }
    }

    /// Starts the next step of the sweep. Only one step runs at a time. The partitions share it, and take turns if
    /// there are too many.
    private func sweepNext() {
        while unfinished < Self.sweptAtOnce, let id = unswept.popFirst() {
            guard let base = replicas[id]?.onCore({ $0.isAbandoned ? nil : $0.raft.base }), base.index > 0 else {
                continue
            }
            unfinished += 1
            writer.write(PartitionWrite(partition: id, base: base), .now, completion: callback { $0.swept(id) })
        }
        isSweeping = unfinished > 0
    }

    private func swept(_ id: PartitionID) {
        readStorage(doing: "compacting the log of partition \(id)") { store throws(StoreError) in
            try store.needsSweep(id)
        } then: { me, isNeeded in
            if isNeeded { me.unswept.append(id) }
            me.finishStep()
        } failed: { me, _ in
            me.unswept.append(id)
            me.hasFailed = true
            me.finishStep()
        }
    }

    /// Counts one partition as finished. After the last one, it schedules the next step.
    private func finishStep() {
        unfinished -= 1
        guard unfinished == 0 else { return }
        let pause = exchange(&hasFailed, with: false) ? 1_000 : Self.pauseMilliseconds
        schedule(afterMilliseconds: pause) { $0.sweepNext() }
    }
}

extension Partition {
    /// The last entry that the tables on disk reflect, or nil if the replica has no valid state.
    var compactable: UInt64? {
        isAbandoned ? nil : isPlanted(.compactsUnwritten) ? state.appliedIndex : rows.writtenIndex
    }
}
