internal import NIOCore
internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// What a replica can say about rows that are damaged at another one.
///
/// It sends only committed entries, which are unique per index. If none of the requested ones is committed, it sends
/// the last one that is, so that the asker can detect an abandoned branch.
struct RepairAnswer: Sendable {
    private(set) var messages: [RepairMessage] = []
    /// Requested rows that are damaged here too.
    private(set) var damage: [LogDamage] = []

    /// Blocks. `committed` is nil if the replica is not running.
    init(_ asked: [UInt64], of id: PartitionID, committed: UInt64?, in store: any NodeStore) throws(StoreError) {
        let base = try store.base(of: id)
        let applied = try? store.appliedIndex(id)
        let limit = max(base.index, committed ?? applied ?? 0)
        var indices = asked.prefix(RepairTable.batch).filter { $0 > 0 && $0 <= limit }
        if indices.isEmpty && limit > 0 { indices = [limit] }
        // Without state, what is left below the base may be of an abandoned branch, or half a snapshot.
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
        // If the base has moved meanwhile, an entry that was read may be a remnant. The question will be repeated.
        guard try store.base(of: id).index == base.index else { return }
        messages = [.rows(partition: id, rows: rows.filter { $0.entry.index > base.index })]
        guard hasState, indices.contains(where: { $0 <= base.index }) else { return }
        let kept = rows.filter { $0.entry.index <= base.index }
        messages.append(.compacted(partition: id, base: base, rows: kept, gone: gone.filter { $0 <= base.index }))
    }
}
