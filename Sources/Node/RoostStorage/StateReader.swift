import GRDB
package import RoostChat
internal import RoostCore
package import RoostModel

/// Reads one partition's state tables in key order. Throws `.damagedState` for a wrong checksum, and `.internalError`
/// for an intact row that cannot be decoded.
package struct StateReader {
    let db: Database
    let partition: PartitionID
    private let knownKeys: ConversationKeys?
    let threadTails: ThreadTails?

    init(
        _ db: Database, _ partition: PartitionID, knownKeys: ConversationKeys? = nil, threadTails: ThreadTails? = nil
    ) {
        self.threadTails = threadTails
        self.db = db
        self.partition = partition
        self.knownKeys = knownKeys
    }

    /// Returns the conversation's key, from memory if possible, or nil if the tables lack the conversation.
    func key(of conversation: ConversationID) throws -> Int64? {
        let id = ConversationKey(partition: partition, id: conversation)
        guard let knownKeys else { return try ConversationKeys.select(id, db) }
        return try knownKeys.key(id, db)
    }

    /// What a replica keeps in memory all the time: everything but accounts and conversations.
    func snapshot() throws -> StateSnapshot {
        let applied = try applied()
        var snapshot = StateSnapshot(appliedIndex: applied.index, lastStamp: applied.stamp)
        for kind in Self.residentRows { try restore(kind, into: &snapshot.resident) }
        snapshot.sendOrders = try sendOrders()
        snapshot.totals = try totals()
        for account in try accountsToClean() { snapshot.cleanups[account.user] = account.cleanup }
        return snapshot
    }

    package func applied() throws -> (index: UInt64, stamp: Int64) {
        try db.row(.applied, of: partition, key: partition).map { (try $0.bits(1), try $0.integer(2)) } ?? (0, 0)
    }

    func totals() throws -> StateTotals {
        try db.row(.totals, of: partition, key: partition).map {
            StateTotals(
                accounts: Int(try $0.integer(1)), conversations: Int(try $0.integer(2)), lastSentAt: try $0.integer(3))
        } ?? StateTotals()
    }

    private func accountsToClean() throws -> [AccountRecord] {
        let sql = """
            SELECT \(CheckedTable.accounts.selected(as: "t")) FROM accounts t INDEXED BY accounts_to_clean
            WHERE partition = ? AND needs_cleanup
            """
        return try all(.accounts, db.rows(sql, partition)) { try $0.decoded(2) }
    }

    private static let residentRows = Features.rows.compactMap { $0 as? any ResidentRow.Type }

    private func restore<Kind: ResidentRow>(_ kind: Kind.Type, into resident: inout ResidentTables) throws {
        resident.restore(try partitioned(Kind.table) { try Kind(columns: $0) })
    }

    private func sendOrders() throws -> [SendOrderRow] {
        try partitioned(.sendOrders) { row in
            SendOrderRow(
                session: SessionID(try row.bits(2)), conversation: ConversationID(try row.uuid(1)),
                run: UInt32(truncatingIfNeeded: try row.integer(3)), counter: try row.bits(4), index: try row.bits(5))
        }
    }

    private func partitioned<T>(_ table: CheckedTable, _ decode: (Row) throws -> T) throws -> [T] {
        let order = table.columns.prefix(table.keyCount).joined(separator: ", ")
        return try all(table, db.rows(table.select("partition = ? ORDER BY \(order)"), partition), decode)
    }

    /// Checks and decodes each row.
    func all<T>(_ table: CheckedTable, _ cursor: RowCursor, _ decode: (Row) throws -> T) throws -> [T] {
        var values: [T] = []
        while let row = try cursor.next() {
            try row.check(table, of: partition)
            values.append(try decode(row))
        }
        return values
    }
}

extension StateReader: RowLookup {
    package func row<Kind: PartitionRow>(_ kind: Kind.Type, key: [Cell]) throws -> Kind? {
        try db.row(Kind.table, of: partition, key: partition, key).map { try Kind(columns: $0) }
    }

    package func account(_ user: UserID) throws -> AccountRecord? {
        try db.row(.accounts, of: partition, key: partition, user)?.decoded(2)
    }

    package func creationTime(of conversation: ConversationID) throws -> Int64? {
        try ConversationKeys.select(ConversationKey(partition: partition, id: conversation), db).flatMap {
            try db.row(.conversations, of: partition, key: $0)?.integer(4)
        }
    }
}

extension Row {
    func tag<Tag: RawRepresentable>(_ index: Int) throws(StoreError) -> Tag where Tag.RawValue == UInt8 {
        guard let raw = UInt8(exactly: try integer(index)), let tag = Tag(rawValue: raw) else {
            throw .internalError("a column holds an unknown \(Tag.self)")
        }
        return tag
    }
}
