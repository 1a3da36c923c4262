import Logging
internal import NIOCore
internal import RoostChat
import RoostCore
import RoostStorage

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
        guard repairs.note(damage, isBlocking: isBlocking, now: now) else { return }
        context.counters.damagedRows.increment()
        context.logger.error("\(damage); fetching it from another replica")
        askForRepairs(of: damage.partition)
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
        for id in repairs.partitions {
            // Rows that Raft has truncated need no repair.
            if let last = replicas[id]?.onCore({ $0.raft.lastIndex }) { forget(id, above: last) }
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

    // MARK: Answering

    /// Sends only committed entries, which are unique per index. If none of the requested ones is committed, sends the
    /// last committed entry, so that the asker can detect an abandoned branch.
    func answer(_ id: PartitionID, _ indices: [UInt64], to node: NodeID) {
        let known = replicas[id]?.onCore { min($0.raft.commitIndex, $0.raft.persistedIndex) }
        let wanted = indices.prefix(RepairTable.batch)
        typealias Found = (rows: [RepairRow], damage: [LogDamage])
        readStorage(doing: "reading the log of partition \(id)") { store throws(StoreError) -> Found in
            let limit = if let known { known } else { try store.appliedIndex(id) }
            var rows: [RepairRow] = []
            var damage: [LogDamage] = []
            var bytes = 0
            var indices = wanted.filter { $0 > 0 && $0 <= limit }
            if indices.isEmpty && limit > 0 { indices = [limit] }
            for index in indices where bytes < ReadLimits.bytes {
                do throws(StoreError) {
                    let found = try store.entries(partition: id, from: index, through: index, maxBytes: .max)
                    for entry in found {
                        bytes += entry.payload.readableBytes
                        rows.append(RepairRow(entry: entry, checksum: EntryChecksum.of(entry, partition: id)))
                    }
                } catch .damagedEntry(let own) {
                    damage.append(own)
                }
            }
            return (rows, damage)
        } then: { me, found in
            for own in found.damage { me.damaged(own) }
            me.links.send(stream: .repair(.rows(partition: id, rows: found.rows)), to: node)
        }
    }

    /// A running group accepts only entries with the term it expects. Raft itself replaces the others.
    func mend(_ id: PartitionID, with rows: [RepairRow], from node: NodeID) {
        let whole = rows.filter { row in
            let isWhole = row.entry.index > 0 && row.checksum == EntryChecksum.of(row.entry, partition: id)
            if !isWhole {
                context.logger.warning(
                    "\(node): the row it sent for partition \(id), index \(row.entry.index) is damaged")
            }
            return isWhole
        }.map(\.entry)
        guard let partition = replicas[id] else { return compare(id, whole, from: node) }
        let wanted = whole.filter { repairs.contains(id, $0.index) }
        let known = wanted.filter { entry in partition.onCore { $0.raft.term(at: entry.index) == entry.term } }
        if !known.isEmpty { repairs.answered(id, by: node) }
        writeAgain(id, known)
    }

    /// For a group that is not running. Rows that conflict with a committed entry are removed (see `LogRepair`).
    private func compare(_ id: PartitionID, _ entries: [RaftEntry], from node: NodeID) {
        let asked = Set(repairs.indices(of: id))
        guard !asked.isEmpty, !entries.isEmpty else { return }
        readStorage(doing: "reading the log of partition \(id)") { store throws(StoreError) -> RepairPlan in
            func term(_ index: UInt64) throws(StoreError) -> UInt64? {
                do throws(StoreError) {
                    return try store.entries(partition: id, from: index, through: index, maxBytes: .max).first?.term
                } catch .damagedEntry {
                    return nil
                }
            }
            // If the applied index is damaged too, compare more rows.
            let applied = try? store.appliedIndex(id)
            let wanted = entries.filter { asked.contains($0.index) || $0.index > applied ?? 0 }
            var rows: [RepairPlan.Row] = []
            for entry in wanted.sorted(by: { $0.index < $1.index }) {
                let before = entry.index > 1 ? try term(entry.index - 1) : nil
                rows.append(.init(entry: entry, own: try term(entry.index), before: before))
            }
            return RepairPlan(rows, applied: applied ?? 0)
        } then: { me, plan in
            // It may have begun to run, or be emptied, meanwhile.
            guard me.replicas[id] == nil, !me.replicas.loading.contains(id), me.isRepairing(id) else { return }
            me.carryOut(plan, of: id, from: node)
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

    private func writeAgain(_ id: PartitionID, _ entries: [RaftEntry]) {
        guard !entries.isEmpty else { return }
        let indices = entries.map(\.index)
        writer.write(
            PartitionWrite(partition: id, repairs: entries), .now, completion: callback { $0.mended(id, indices) })
    }

    private func mended(_ id: PartitionID, _ indices: [UInt64]) {
        for index in indices {
            let wasDamaged = repairs.isDamaged(id, index)
            guard repairs.remove(id, index), wasDamaged else { continue }
            context.counters.repairedRows.increment()
            context.logger.notice("partition \(id), index \(index): repaired from another replica")
        }
        report { $0.keeper.load(id) }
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
