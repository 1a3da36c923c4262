import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension TableStore {
    package func sentAt(partition: PartitionID, conversation: ConversationID, seq: UInt64) throws(StoreError) -> Int64?
    {
        try readState(of: partition) { reader in
            guard let key = try reader.key(of: conversation) else { return nil }
            return try reader.db.row(.messages, of: partition, key: key, seq).map { try SeqSearch.Entry($0).sentAt }
        }
    }
}
