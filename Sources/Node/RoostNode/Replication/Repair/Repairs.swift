import Logging
internal import NIOCore
internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Fetches damaged log rows from other replicas, verifies and rewrites them. Until then they are never served.
final class Repairs: NodePart {
    /// A damaged row is usually repaired within a round trip, which is no reason to move leadership.
    private static let patience: UInt64 = 2_000_000_000

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let writer: Writer
    private let ring: RingKeeper
    private var repairs = RepairTable()

    init(_ life: NodeLife, _ links: Links, _ replicas: Replicas, _ writer: Writer, _ ring: RingKeeper) {
        (self.life, self.links, self.replicas, self.writer, self.ring) = (life, links, replicas, writer, ring)
    }

    static func of(_ node: isolated Node) -> Repairs { node.repairs }

    var waitingRows: Int { repairs.count }
    func isRepairing(_ id: PartitionID) -> Bool { repairs.oldest(of: id) != nil }

    /// Partitions that should be led elsewhere until they are repaired.
    var overdue: [PartitionID] {
        repairs.partitions.filter { repairs.oldest(of: $0).map { now >= $0 + Self.patience } ?? false }
    }

    /// Records, counts and logs each damaged row once.
    func damaged(_ damage: LogDamage, isBlocking: Bool = false) {
        if salvages(damage.partition, because: "\(damage)") { return }
        guard repairs.note(damage, isBlocking: isBlocking, now: now) else { return }
        context.counters.damagedRows.increment()
        context.logger.error("\(damage); fetching it from another replica")
        askForRepairs(of: damage.partition)
    }

    /// Stops a replica that has nobody to ask, so that it is salvaged. Returns whether it is one.
    private func salvages(_ id: PartitionID, because damage: String) -> Bool {
        guard replicas[id]?.onCore({ $0.isOnlyCopy }) == true else { return false }
        report { $0.keeper.rebuildState(of: id, because: damage) }
        return true
    }

    /// Notes the damage of a log that was just loaded. Returns true if its replica can start.
    func allowsStart(of id: PartitionID, _ restored: RestoredPartition) -> Bool {
        // A repair may have truncated the log. Stop waiting for rows beyond its end.
        forget(id, above: restored.lastIndex)
        for damage in restored.holes { damaged(damage) }
        for damage in restored.missing { damaged(damage, isBlocking: true) }
        if restored.missing.isEmpty {
            for index in repairs.indices(of: id) where !repairs.isDamaged(id, index) { repairs.remove(id, index) }
        } else if restored.missing.allSatisfy({ repairs.contains(id, $0.index) }) {
            context.logger.error("partition \(id): waiting for \(restored.missing.count) rows from another replica")
        } else {
            // Too many damaged rows to track: the database is beyond repair.
            life.condemn("partition \(id): \(restored.missing.count) rows of its log are damaged")
        }
        return restored.missing.isEmpty
    }

    /// - Parameter last: nil for all rows.
    func forget(_ id: PartitionID, above last: UInt64? = nil) {
        for index in repairs.indices(of: id) where last.map({ index > $0 }) ?? true { repairs.remove(id, index) }
    }

    /// Twice a second.
    func tick() {
        report { $0.keeper.salvager.tick() }
        for id in repairs.partitions where !salvages(id, because: "partition \(id): rows of its log are damaged") {
            for index in repairs.indices(of: id) where replicas[id]?.onCore({ $0.needsRow(index) }) == false {
                repairs.remove(id, index)
            }
            askForRepairs(of: id)
        }
    }

    private func askForRepairs(of id: PartitionID) {
        // Everybody who may have the partition's log.
        let nodes = Set(ring.holders(of: id) + (replicas[id]?.onCore { $0.memberNodes } ?? []))
        let candidates = nodes.filter { $0 != me && links.isUp($0) }.sorted()
        guard let question = repairs.nextQuestion(id, candidates: candidates, now: now) else { return }
        links.send(control: .repair(.ask(partition: id, indices: question.indices)), to: question.node)
    }

    func answer(_ id: PartitionID, _ indices: [UInt64], to node: NodeID) {
        let committed = replicas[id]?.onCore { $0.raft.syncedCommitIndex }
        readStorage(doing: "reading the log of partition \(id)") { store throws(StoreError) in
            try RepairAnswer(indices, of: id, committed: committed, in: store)
        } then: { me, answer in
            for own in answer.damage { me.damaged(own) }
            for message in answer.messages { me.links.send(stream: .repair(message), to: node) }
        }
    }

    // MARK: Mending

    private func intact(_ rows: [RepairRow], of id: PartitionID, from node: NodeID) -> [RaftEntry] {
        rows.filter { row in
            let isWhole = row.entry.index > 0 && row.checksum == EntryChecksum.of(row.entry, partition: id)
            if !isWhole {
                context.logger.warning(
                    "\(node): the row it sent for partition \(id), index \(row.entry.index) is damaged")
            }
            return isWhole
        }.map(\.entry)
    }

    /// A running group accepts only entries with the term it expects. Raft itself replaces the others.
    func mend(_ id: PartitionID, with rows: [RepairRow], from node: NodeID) {
        let whole = intact(rows, of: id, from: node)
        guard let partition = replicas[id] else { return compare(id, whole, from: node) }
        let known = whole.filter { entry in
            repairs.contains(id, entry.index)
                && partition.onCore { $0.keeps(entry.index) || $0.raft.term(at: entry.index) == entry.term }
        }
        if !known.isEmpty { repairs.answered(id, by: node) }
        writeAgain(id, known)
    }

    /// The other replica has compacted its log past the damage. Its rows may be remnants, which must never be applied or
    /// replicated, so this log has to begin after them too: by compacting if they are applied, or else by a snapshot.
    func mend(_ id: PartitionID, below base: RaftBase, with rows: [RepairRow], gone: [UInt64], from node: NodeID) {
        guard let partition = replicas[id] else { return rebase(id, to: base) }
        guard let first = repairs.indices(of: id).first, first <= base.index,
            let written = partition.onCore({ $0.compactable })
        else { return }
        let (applied, reached) = partition.onCore {
            ($0.raft.appliedIndex, $0.raft.base(at: min(base.index, $0.raft.syncedCommitIndex)))
        }
        if let reached, reached.index > applied, repairs.contains(id, applied + 1) {
            context.logger.error(
                "partition \(id): entry \(applied + 1) is compacted at \(node); filling the replica again")
            let write = PartitionWrite(partition: id, clearsState: true, base: reached)
            return report { $0.keeper.restart(partition, after: write) }
        }
        let end = max(partition.onCore { $0.raft.baseIndex }, min(base.index, written))
        // A row that is gone there is dead here too. The sweep deletes what takes its place.
        let blanks = gone.map { RaftEntry(index: $0, term: base.term, kind: .noop, payload: ByteBuffer()) }
        let kept = (intact(rows, of: id, from: node) + blanks).filter {
            $0.index <= end && repairs.contains(id, $0.index)
        }
        if !kept.isEmpty { repairs.answered(id, by: node) }
        // The base goes to the disk with the rows, so that a restart finds no remnant above it.
        writeAgain(id, kept, base: partition.onCore { $0.raft.base(at: end) })
        report { $0.keeper.compactor.compact(id, through: end) }
    }

    /// For a group that cannot start.
    private func rebase(_ id: PartitionID, to base: RaftBase) {
        guard let first = repairs.firstBlocking(of: id) else { return }
        readStorage(doing: "reading the log of partition \(id)") { store throws(StoreError) in
            try RepairPlan.rebase(
                id, try store.loadPartition(id), to: base, damaged: first,
                terms: (store.intactTerm(id, base.index), store.intactTerm(id, base.index + 1)))
        } then: { me, write in
            guard let write, me.mayMendStopped(id) else { return }
            me.context.logger.notice("partition \(id): no replica keeps the damaged entries; its log begins after them")
            me.replicas.beginLoading(id)
            me.writer.write(
                write, .now,
                completion: me.callback { me in
                    me.replicas.endLoading(id)
                    me.forget(id)
                    me.report { $0.keeper.load(id) }
                })
        }
    }

    /// It may have begun to run, or be emptied, since its log was read.
    private func mayMendStopped(_ id: PartitionID) -> Bool {
        replicas[id] == nil && !replicas.loading.contains(id) && isRepairing(id)
    }

    /// For a group that is not running. Rows that conflict with a committed entry are removed (see `LogRepair`).
    private func compare(_ id: PartitionID, _ entries: [RaftEntry], from node: NodeID) {
        let asked = Set(repairs.indices(of: id))
        guard !asked.isEmpty, !entries.isEmpty else { return }
        readStorage(doing: "reading the log of partition \(id)") { store throws(StoreError) -> RepairPlan in
            // If the applied index is damaged too, compare more rows.
            let base = try store.base(of: id).index
            let applied = max(base, (try? store.appliedIndex(id)) ?? 0)
            let wanted = entries.filter { $0.index > base && (asked.contains($0.index) || $0.index > applied) }
            var rows: [RepairPlan.Row] = []
            for entry in wanted.sorted(by: { $0.index < $1.index }) {
                let before = entry.index > 1 ? try store.intactTerm(id, entry.index - 1) : nil
                rows.append(.init(entry: entry, own: try store.intactTerm(id, entry.index), before: before))
            }
            return RepairPlan(rows, applied: applied)
        } then: { me, plan in
            if me.mayMendStopped(id) { me.carryOut(plan, of: id, from: node) }
        }
    }

    /// After progress, asks the same node for more at once. Otherwise the next node gets its turn.
    private func carryOut(_ plan: RepairPlan, of id: PartitionID, from node: NodeID) {
        var isFurther = !plan.write.isEmpty
        for index in plan.agreed where repairs.remove(id, index) { isFurther = true }
        for index in plan.ask.sorted() where repairs.noteDoubtful(id, index, now: now) {
            isFurther = true
        }
        if isFurther { repairs.answered(id, by: node) }
        writeAgain(id, plan.write)
        if plan.write.isEmpty { askForRepairs(of: id) }
    }

    private func writeAgain(_ id: PartitionID, _ entries: [RaftEntry], base: RaftBase? = nil) {
        guard !entries.isEmpty else { return }
        let indices = entries.map(\.index)
        writer.write(
            PartitionWrite(partition: id, repairs: entries, base: base), .now,
            completion: callback { $0.mended(id, indices) })
    }

    private func mended(_ id: PartitionID, _ indices: [UInt64]) {
        for index in indices {
            let wasDamaged = repairs.isDamaged(id, index)
            guard repairs.remove(id, index), wasDamaged else { continue }
            context.counters.repairedRows.increment()
            context.logger.notice("partition \(id), index \(index): repaired from another replica")
        }
        report {
            $0.keeper.load(id)
            $0.keeper.compactor.sweep(id)
        }
        askForRepairs(of: id)
        report { $0.reviewFitness() }
    }

    // MARK: A store that went back in time

    /// The leader reports that this store lacks entries it had confirmed, so an old copy of the disk was restored. It
    /// may have forgotten votes too, and must stop.
    func regressed(_ id: PartitionID, term: UInt64, store: StoreID, confirmed: UInt64, says node: NodeID) {
        guard let partition = replicas[id], store == partition.me.store else { return }
        // Entries confirmed in another term may have been truncated legitimately, so only compare within the term.
        let has = partition.onCore { partition in
            partition.raft.term == term && partition.raft.leader?.node == node ? partition.raft.lastIndex : nil
        }
        guard let has, has < confirmed else { return }
        life.condemn("partition \(id): it has only \(has) of \(confirmed) entries that it had confirmed to \(node)")
    }
}

extension Partition {
    /// Whether a row of the log matters: Raft has not removed it, and no snapshot is about to replace it.
    func needsRow(_ index: UInt64) -> Bool { index <= raft.lastIndex && (index > raft.baseIndex || !raft.lacksState) }

    /// Whether the row is there only for the tables' sake.
    fileprivate func keeps(_ index: UInt64) -> Bool { index <= raft.baseIndex && !raft.lacksState }
}

extension NodeStore {
    /// Nil if the row is damaged, or no entry of Raft's log.
    fileprivate func intactTerm(_ id: PartitionID, _ index: UInt64) throws(StoreError) -> UInt64? {
        do throws(StoreError) {
            return try entries(partition: id, from: index, through: index, maxBytes: .max).first?.term
        } catch .damagedEntry {
            return nil
        }
    }
}
