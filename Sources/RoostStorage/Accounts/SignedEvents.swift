import GRDB
import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel

/// The log entries in a command's range that carry the name of one of its user's devices.
struct SignedEvents {
    private static let logColumn = CheckedTable.messages.columns.count + 1
    private static let select =
        LogRow.selectMessages + " AND m.seq > ?3 AND m.seq <= ?4 AND m.target != m.seq ORDER BY m.seq"

    /// The entries as they are without that name, by seq.
    private(set) var unsigned: [(seq: UInt64, entry: RaftEntry)] = []
    /// Nil if the whole range was searched.
    private(set) var reached: UInt64?

    /// Skips damaged entries, which are repaired from replicas that have the same command.
    init(_ command: UnsignCommand, _ partition: PartitionID, maxBytes: Int = .max, _ db: Database) throws {
        let conversation = ConversationKey(partition: partition, id: command.conversation)
        guard let key = try ConversationKeys.select(conversation, db) else { return }
        let rows = try db.rows(Self.select, LogPosition(partition, 0), key, command.after, command.through)
        var bytes = 0
        while reached == nil, let row = try rows.next() {
            try row.check(.messages, of: partition)
            let seq = try row.bits(1)
            let position = LogPosition(partition, try row.bits(2))
            guard let entry = try? LogRow.read(row, position: position, first: Self.logColumn) else { continue }
            if let entry = Self.unsigned(entry, of: command.user) { unsigned.append((seq, entry)) }
            bytes += entry.payload.readableBytes
            if bytes >= maxBytes { reached = seq }
        }
    }

    private static func unsigned(_ entry: RaftEntry, of user: UserID) -> RaftEntry? {
        guard var stamped = entry.stamped, var send = stamped.command.sending, send.sender == user,
            send.device != .reader, send.device != .erased
        else { return nil }
        send.device = .erased
        stamped.command = .send(send)
        return RaftEntry(index: entry.index, term: entry.term, kind: entry.kind, payload: stamped.encoded)
    }
}

extension TableStore {
    /// Bytes of entries in one search, and so in one `UnsignCommand`.
    private static var searchedBytes: Int { 128 << 10 }

    package func signatures(for command: UnsignCommand, partition: PartitionID) throws(StoreError)
        -> (last: UInt64?, reached: UInt64?)
    {
        try readState(of: partition) { reader in
            let events = try SignedEvents(command, partition, maxBytes: Self.searchedBytes, reader.db)
            return (events.unsigned.last?.seq, events.reached)
        }
    }

    package func accountsToErase(partition: PartitionID, limit: Int) throws(StoreError) -> [UserID] {
        let sql = """
            SELECT \(CheckedTable.accounts.selected(as: "t")) FROM accounts t INDEXED BY accounts_to_erase
            WHERE partition = ? AND \(Schema.isToErase)
            """
        return try readState(of: partition) { reader in
            // The index also has live accounts whose record ends alike, such as those with a used reset link.
            var users: [UserID] = []
            let rows = try reader.db.rows(sql, partition)
            while users.count < limit, let row = try rows.next() {
                try row.check(.accounts, of: partition)
                let account: AccountRecord = try row.decoded(2)
                if account.isDeleted { users.append(account.user) }
            }
            return users
        }
    }
}
