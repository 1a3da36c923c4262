internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Decides how to repair a stopped replica's log with committed entries from another replica.
///
/// An entry must have the same predecessor on every replica (log matching, Ongaro 2014, 3.5). Uncommitted rows before a
/// damaged one may belong to an abandoned branch, and if their term is lower, nothing shows it. Such rows are compared
/// with the other replica first, going back until both logs agree.
struct RepairPlan: Sendable, Equatable {
    struct Row: Sendable {
        /// Committed, by another replica.
        var entry: RaftEntry
        /// The local terms at this index and the one before. Nil for a damaged or missing row.
        var own: UInt64?
        var before: UInt64?
    }

    /// To be written, ascending.
    private(set) var write: [RaftEntry] = []
    /// Local rows that match the other replica.
    private(set) var agreed: [UInt64] = []
    /// Rows to compare first, and the rows that depend on them.
    private(set) var ask: Set<UInt64> = []
    /// How many rows to go back at a time.
    private static let block: UInt64 = 64

    /// `rows` ascending by index; what is at or below `applied` is known to be committed.
    init(_ rows: [Row], applied: UInt64) {
        var settled: UInt64?
        var waiting: UInt64?
        for row in rows {
            let index = row.entry.index
            if row.own == row.entry.term {
                agreed.append(index)
                settled = index
                continue
            }
            let isCommittedBefore = index <= applied + 1 || settled == index - 1
            // A damaged predecessor gets its own repair, which checks the rows before it.
            let standsByTerm = waiting != index - 1 && row.before.map { $0 >= row.entry.term } ?? true
            if isCommittedBefore || standsByTerm {
                write.append(row.entry)
                settled = index
            } else {
                ask.formUnion(max(applied + 1, index > Self.block ? index - Self.block : 1)...index)
                waiting = index
            }
        }
        // Rows that are requested again stay open.
        agreed.removeAll { ask.contains($0) }
    }

    /// Makes the log begin at the base of another replica, which no longer has the rows. Nil if that would not help.
    /// Entries after the base stay unless they are of an abandoned branch, because they may have been confirmed.
    /// - Parameters:
    ///   - damaged: the first row that is in the way.
    ///   - terms: the local ones at the base and after it. Nil for a damaged or missing row.
    static func rebase(
        _ partition: PartitionID, _ own: RestoredPartition, to base: RaftBase, damaged: UInt64,
        terms: (at: UInt64?, after: UInt64?)
    ) -> PartitionWrite? {
        let isAbandoned = terms.at.map { $0 != base.term } ?? terms.after.map { $0 < base.term } ?? false
        guard base.index > own.base.index, damaged <= base.index || isAbandoned else { return nil }
        return PartitionWrite(
            partition: partition, clearsState: own.state.appliedIndex < base.index,
            truncateFrom: isAbandoned ? base.index + 1 : nil, base: base)
    }
}
