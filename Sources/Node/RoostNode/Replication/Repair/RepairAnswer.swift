internal import NIOCore
internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// The reply to another replica that has asked for good copies of log entries whose rows are damaged there.
///
/// The reply has only committed entries, because those are the same on all replicas. If none of the requested entries
/// is committed, it has the last committed entry instead. From that, the asker can detect that its own entries are on
/// an abandoned branch of the log.
struct RepairAnswer: Sendable {
    private(set) var messages: [RepairMessage] = []
    /// The requested rows that are damaged on this node too.
    private(set) var damage: [LogDamage] = []

    /// Reads the requested entries from the store, which blocks the calling thread.
    /// - Parameter committed: the replica's commit index, or nil if the replica is not running.
    init(_ asked: [UInt64], of id: PartitionID, committed: UInt64?, in store: any NodeStore) throws(StoreError) {
        let base = try store.base(of: id)
        let applied = try? store.appliedIndex(id)
        let limit = max(base.index, committed ?? applied ?? 0)
        var indices = asked.prefix(RepairTable.batch).filter { $0 > 0 && $0 <= limit }
        if indices.isEmpty && limit > 0 { indices = [limit] }
        // The base is the index up to which the log is compacted. If the tables have not reached it, the rows that are
        // left below it may be from an abandoned branch, or from a partly installed snapshot.
        let hasState = applied ?? 0 >= base.index
        var rows: [RepairRow] = []
        var gone: [UInt64] = []
        var bytes = 0
        for index in indices where bytes < ReadLimits.bytes && (hasState || index > base.index) {
            do throws(StoreError) {
                guard let entry = try store.entry(partition: id, index: index) else {
                    gone.append(index)
                    continue
                }
                bytes += entry.payload.readableBytes
                rows.append(RepairRow(entry: entry, checksum: EntryChecksum.of(entry, partition: id)))
            } catch .damagedEntry(let own) {
                damage.append(own)
            }
        }
        // If the log was compacted meanwhile, an entry that was read may be only the remnant that compaction leaves.
        // Send nothing, since the other replica will ask again.
        guard try store.base(of: id).index == base.index else { return }
        messages = [.rows(partition: id, rows: rows.filter { $0.entry.index > base.index })]
        guard hasState, indices.contains(where: { $0 <= base.index }) else { return }
        let kept = rows.filter { $0.entry.index <= base.index }
        messages.append(.compacted(partition: id, base: base, rows: kept, gone: gone.filter { $0 <= base.index }))
    }
}
