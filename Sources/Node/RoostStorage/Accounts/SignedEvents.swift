import GRDB
import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel

/// Finds the log entries that an `UnsignCommand` must rewrite. An event (a message or a change) is *signed* if its
/// entry names the device that sent it. When an account is erased, the command removes those names from the user's
/// events in a range of one conversation's seqs.
struct SignedEvents {
    private static let logColumn = CheckedTable.messages.columns.count + 1
    private static let select =
        LogRow.selectMessages + " AND m.seq > ?3 AND m.seq <= ?4 AND m.target != m.seq ORDER BY m.seq"

    /// The signed entries with the device's name removed, in the order of their seqs.
    private(set) var unsigned: [(seq: UInt64, entry: RaftEntry)] = []
    /// The seq at which the search stopped because it had read `maxBytes`, or nil if it covered the whole range.
    private(set) var reached: UInt64?

    /// Searches the command's range. Damaged entries are skipped, because they are repaired from other replicas, which
    /// apply the same command.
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
    /// The most bytes of log entries that one search reads, and therefore that one `UnsignCommand` covers.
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
            // The SQL index recognises a deleted account by the last byte of its record. Some live accounts end with
            // the same byte, such as those with a used reset link, so each record is decoded and checked.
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
