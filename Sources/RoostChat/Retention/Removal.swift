package import RoostCore
package import RoostModel

/// When a conversation's floor reached a seq. It tells the leader when to forget ids, and goes with them. No command
/// looks at it, because version 1.0 wrote none.
package struct Removal: TableRow {
    package var conversation: ConversationID
    package var seq: UInt64
    /// Microseconds since 1970, by the log.
    package var time: Int64
    package init(conversation: ConversationID, seq: UInt64, time: Int64) {
        (self.conversation, self.seq, self.time) = (conversation, seq, time)
    }

    package static let table = CheckedTable(34, "removals", key: ["conversation", "seq"], values: ["removed_at"])

    package var keyCells: [Cell] { [.id(conversation), .bits(seq)] }
    package var valueCells: [Cell] { [.integer(time)] }
}

package protocol RetentionStore {
    /// The latest that happened by `time`, or an earlier one if there are very many.
    func removal(partition: PartitionID, conversation: ConversationID, by time: Int64) throws(StoreError) -> Removal?
}

extension ConversationRow {
    /// With the mark on the last message that was removed by `time`. The stored mark moves only when it is reached, so
    /// alone it would keep ids for up to twice as long.
    func marked(at time: Int64, of partition: PartitionID, in store: any ChatStore) throws -> ConversationRow {
        guard retention.idFloor + 1 < min(retention.floor + 1, lastSeq),
            let removal = try store.removal(partition: partition, conversation: id, by: time),
            removal.seq > retention.markSeq || retention.markAt > time
        else { return self }
        var row = self
        (row.retention.markSeq, row.retention.markAt) = (removal.seq, removal.time)
        return row
    }
}
