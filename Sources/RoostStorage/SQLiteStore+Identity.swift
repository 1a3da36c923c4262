import GRDB
package import RoostConsensus
package import RoostModel
package import RoostProtocol

/// Finds messages by id. `message_ids` holds a hash of the id; the id itself and the sender are in the log.
extension SQLiteStore {
    /// Runs synchronously on a dedicated connection, in a few microseconds if the pages are cached.
    ///
    /// A damaged log row counts as a match: its 64-bit hash and conversation agree, and "unknown" would store the
    /// message twice. If the tables are damaged, the result is nil and `distrust(of:)` reports that it is void. Any
    /// other failure blocks all further commits and calls `lookupFailed`. Returns nil after the store is closed.
    package func knownMessage(
        partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID
    ) -> MessageRow? {
        do throws(StoreError) {
            return try mappingErrors(directory: directory, lookups) {
                try lookups.inDatabase { db in
                    try find(ConversationKey(partition: partition, id: conversation), sender, id, db)
                }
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

    package func seq(of use: FileUse, partition: PartitionID) throws(StoreError) -> UInt64? {
        try readSnapshot { db in
            let row = try find(ConversationKey(partition: partition, id: use.conversation), use.sender, use.message, db)
            return row?.target == 0 ? row?.seq : nil
        }
    }

    package func distrust(of partition: PartitionID) -> String? { distrusted.reason(partition) }

    package func messageHashes(partition: PartitionID) throws(StoreError) -> [UInt64] {
        try read { db in
            let rows = try db.rows(
                """
                SELECT \(CheckedTable.messageIDs.selected(as: "i")) FROM conversation_keys k CROSS JOIN message_ids i ON i.conversation = k.key
                WHERE k.partition = ?1
                """, partition)
            var hashes: [UInt64] = []
            while let row = try rows.next() {
                try row.check(.messageIDs, of: partition)
                hashes.append(try row.bits(1))
            }
            return hashes
        }
    }

    /// For operators: looks into every conversation of the partition, two microseconds each.
    package func messages(withID id: MessageID, partition: PartitionID) throws(StoreError) -> [MessageRow] {
        try read { db in
            let rows = try db.rows(
                """
                SELECT \(Self.foundColumns)
                FROM conversation_keys k CROSS JOIN message_ids i ON i.conversation = k.key AND i.hash = ?2
                CROSS JOIN messages m ON m.conversation = i.conversation AND m.seq = i.seq
                LEFT JOIN log l ON l.position = ?1 + m.idx
                WHERE k.partition = ?3 ORDER BY m.idx
                """, LogPosition(partition, 0), StableHash.of(id.uuid), partition)
            var found: [MessageRow] = []
            while let row = try rows.next() {
                try row.check(.messages, of: partition)
                let position = LogPosition(partition, try row.bits(2))
                let send = try SendCommand(row, position: position, first: Self.foundLog)
                if send.id == id { found.append(try Self.messageRow(row, send.conversation, send.sender, id)) }
            }
            return found
        }
    }

    private func find(
        _ conversation: ConversationKey, _ sender: UserID, _ id: MessageID, _ db: Database
    ) throws -> MessageRow? {
        guard let key = try keys.key(conversation, db) else { return nil }
        let rows = try db.rows(Self.selectKnown, LogPosition(conversation.partition, 0), StableHash.of(id.uuid), key)
        while let row = try rows.next() {
            try row.check(.messages, of: conversation.partition)
            try row.check(.messageIDs, of: conversation.partition, first: Self.foundLog + 5)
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
            return try Self.messageRow(row, conversation.id, sender, id)
        }
        return nil
    }

    /// A row of `messages`, then one of `log`.
    private static let foundColumns =
        CheckedTable.messages.selected(as: "m") + ", l.position, l.term, l.kind, l.crc, l.body"
    private static let foundLog = CheckedTable.messages.columns.count + 1

    private static let selectKnown = """
        SELECT \(foundColumns), \(CheckedTable.messageIDs.selected(as: "i"))
        FROM message_ids i CROSS JOIN messages m ON m.conversation = i.conversation AND m.seq = i.seq
        LEFT JOIN log l ON l.position = ?1 + m.idx
        WHERE i.hash = ?2 AND i.conversation = ?3 ORDER BY i.seq
        """

    private static func messageRow(
        _ row: Row, _ conversation: ConversationID, _ sender: UserID, _ id: MessageID
    ) throws(StoreError) -> MessageRow {
        MessageRow(
            conversation: conversation, seq: try row.bits(1), index: try row.bits(2), sentAt: try row.integer(3),
            id: id, sender: sender, contentHash: try row.bits(4), number: try row.bits(5), target: try row.bits(6),
            lastMessageAt: try row.integer(7))
    }
}
