import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension NodeStore {
    package func removal(
        partition: PartitionID, conversation: ConversationID, by time: Int64
    ) throws(StoreError) -> Removal? {
        try readState(of: partition) { reader in
            guard let key = try ConversationKeys.select(.init(partition: partition, id: conversation), reader.db)
            else { return nil }
            // So many are more than one entry can forget.
            let rows = try reader.db.rows(Removal.table.select("conversation = ? ORDER BY seq LIMIT 1000"), key)
            var latest: Removal?
            while let row = try rows.next() {
                try row.check(Removal.table, of: partition)
                guard try row.integer(2) <= time else { break }
                latest = Removal(conversation: conversation, seq: try row.bits(1), time: try row.integer(2))
            }
            return latest
        }
    }
}
