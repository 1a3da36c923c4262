import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Finds out, for a range of a partition's conversations, which messages are old enough for retention to remove, and
/// which removals are old enough for their message ids to be forgotten.
extension TableStore {
    package func ages(in stretch: Stretch, of partition: PartitionID, by cutoffs: RetentionCutoffs) throws(StoreError)
        -> (ages: [ConversationAge], cut: ConversationID?)
    {
        try readState(of: partition) { reader in
            var keys = try reader.keys(after: stretch.after, limit: 2 * Stretch.length)
            if let last = stretch.through { keys.removeAll { $0.id > last } }
            let isCut = keys.count == 2 * Stretch.length
            if isCut { keys.removeLast(Stretch.length) }
            let ages = try keys.compactMap { key, id -> ConversationAge? in
                guard var age = try reader.row(of: id, key: key).map(ConversationAge.init) else { return nil }
                try reader.findOld(&age, key, sentBefore: cutoffs.sent)
                try reader.findRemovals(&age, key, by: cutoffs.removed)
                return age
            }
            return (ages, isCut ? keys.last?.id : nil)
        }
    }
}

extension StateReader {
    private static let removals = Removal.table.select("conversation = ? ORDER BY seq")

    fileprivate func findOld(_ age: inout ConversationAge, _ key: Int64, sentBefore cutoff: Int64) throws {
        let row = age.row
        guard row.retention.floor < row.lastSeq else { return }
        let search = SeqSearch(db, partition, key)
        let first = try search.row(row.retention.floor + 1).sentAt
        guard first < cutoff else { return age.nextSentAt = first }
        let last = row.lastSentAt < cutoff ? row.lastSeq : try search.last { $0.sentAt < cutoff }
        age.old = (last, first)
        if last < row.lastSeq { age.nextSentAt = try search.row(last + 1).sentAt }
    }

    fileprivate func findRemovals(_ age: inout ConversationAge, _ key: Int64, by cutoff: Int64) throws {
        guard age.row.retention.idFloor < age.row.retention.floor else { return }
        let rows = try db.rows(Self.removals, key)
        while let row = try rows.next() {
            try row.check(Removal.table, of: partition)
            guard try row.integer(2) <= cutoff else { return age.nextRemovedAt = try row.integer(2) }
            age.removedThrough = try row.bits(1)
        }
    }
}
