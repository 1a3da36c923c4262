import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Finds messages by id. `message_ids` holds a hash of the id; the id itself and the sender are in the log.
extension SQLiteStore {
    /// Runs synchronously on a dedicated connection, in a few microseconds if the pages are cached.
    ///
    /// A damaged log row counts as a match: its hash and conversation agree, and "unknown" would store the
    /// message twice. If the tables are damaged, the result is nil and `distrust(of:)` reports that it is void. Any
    /// other failure blocks all further commits and calls `lookupFailed`. Returns nil after the store is closed.
    package func knownMessage(
        partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID
    ) -> MessageRow? {
        do throws(StoreError) {
            return try lookups.read {
                try find(ConversationKey(partition: partition, id: conversation), sender, id, $0)
            }
        } catch {
            switch error {
            case .damagedState(let damaged, let text): distrusted.distrust(damaged ?? partition, because: text)
            case .corrupt(let text), .internalError(let text):
                distrusted.distrust(partition, because: "partition \(partition): \(text)")
            default: poisoned(by: error)
            }
            return nil
        }
    }

    package func seq(of id: MessageID, by sender: UserID, in conversation: ConversationID, partition: PartitionID)
        throws(StoreError) -> UInt64?
    {
        try readSnapshot { db in
            let row = try find(ConversationKey(partition: partition, id: conversation), sender, id, db)
            return row?.target == 0 ? row?.seq : row?.target
        }
    }

    package func distrust(of partition: PartitionID) -> String? { distrusted.reason(partition) }

    package func messageIDs(partition: PartitionID, conversation: ConversationID) throws(StoreError) -> BloomFilter {
        try readSnapshot { db in
            guard let key = try keys.key(ConversationKey(partition: partition, id: conversation), db) else {
                return BloomFilter()
            }
            return try MessageIDIndex(db: db, partition: partition, key: key).filter()
        }
    }

    /// For operators: looks into every conversation of the partition.
    package func messages(withID id: MessageID, partition: PartitionID) throws(StoreError) -> [MessageRow] {
        try readSnapshot { db in
            var found: [MessageRow] = []
            let conversations = try db.rows("SELECT key FROM conversation_keys WHERE partition = ?", partition)
            while let key = try conversations.next()?.integer(0) {
                for seq in try MessageIDIndex(db: db, partition: partition, key: key).seqs(of: id) {
                    guard let row = try Self.row(seq, key, partition, db) else { continue }
                    let position = LogPosition(partition, try row.bits(2))
                    let send = try SendCommand(row, position: position, first: Self.foundLog)
                    if send.id == id { found.append(try Self.messageRow(row, send.conversation, send.sender, id)) }
                }
            }
            return found.sorted { $0.index < $1.index }
        }
    }

    private func find(
        _ conversation: ConversationKey, _ sender: UserID, _ id: MessageID, _ db: Database
    ) throws -> MessageRow? {
        guard let key = try keys.key(conversation, db) else { return nil }
        for seq in try MessageIDIndex(db: db, partition: conversation.partition, key: key).seqs(of: id) {
            guard let row = try Self.row(seq, key, conversation.partition, db) else { continue }
            let position = LogPosition(conversation.partition, try row.bits(2))
            do throws(StoreError) {
                let send = try SendCommand(row, position: position, first: Self.foundLog)
                guard send.id == id && send.sender == sender else { continue }
            } catch {
                switch error {
                case .damagedEntry, .internalError: break
                default: throw error
                }
            }
            var found: MessageRow = try Self.messageRow(row, conversation.id, sender, id)
            found.expiresAt = try db.row(.expiring, of: conversation.partition, key: key, seq)?.integer(3) ?? 0
            return found
        }
        return nil
    }

    /// A row of `messages`, then one of `log`. Nil if its id is forgotten.
    private static func row(_ seq: UInt64, _ key: Int64, _ partition: PartitionID, _ db: Database) throws -> Row? {
        guard try seq > db.row(.conversations, of: partition, key: key)?.bits(8) ?? 0 else { return nil }
        let row = try db.rows(selectMessage, LogPosition(partition, 0), key, seq).next()
        try row?.check(.messages, of: partition)
        return row
    }

    private static let selectMessage = LogRow.selectMessages + " AND m.seq = ?3"
    private static let foundLog = CheckedTable.messages.columns.count + 1

    private static func messageRow(
        _ row: Row, _ conversation: ConversationID, _ sender: UserID, _ id: MessageID
    ) throws(StoreError) -> MessageRow {
        MessageRow(
            conversation: conversation, seq: try row.bits(1), index: try row.bits(2), sentAt: try row.integer(3),
            id: id, sender: sender, contentHash: try row.bits(4), number: try row.bits(5), target: try row.bits(6),
            lastMessageAt: try row.integer(7))
    }
}
