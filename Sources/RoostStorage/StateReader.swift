import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// Reads one partition's state tables in key order. Throws `.damagedState` for a wrong checksum, and `.internalError`
/// for an intact row that cannot be decoded.
package struct StateReader {
    let db: Database
    let partition: PartitionID

    init(_ db: Database, _ partition: PartitionID) {
        self.db = db
        self.partition = partition
    }

    /// What a replica keeps in memory all the time: everything but accounts and conversations.
    func snapshot() throws -> StateSnapshot {
        let applied = try applied()
        var snapshot = StateSnapshot(
            appliedIndex: applied.index, files: try files(), pushSetup: try pushSetup(), feeds: try feeds(),
            sendOrders: try sendOrders(), calls: try calls(), apiKeys: try apiKeys(),
            signingKeys: try signingKeys(), ring: try ring(),
            reports: try reports(),
            hidingReceipts: try partitioned(.receiptsHidden, by: "user") { UserID(try $0.uuid(1)) },
            lastStamp: applied.stamp)
        snapshot.totals = try totals()
        for account in try accountsToClean() { snapshot.cleanups[account.user] = account.cleanup }
        return snapshot
    }

    package func applied() throws -> (index: UInt64, stamp: Int64) {
        try partitioned(.applied, by: "partition") { (try $0.bits(1), try $0.integer(2)) }.first ?? (0, 0)
    }

    func totals() throws -> StateTotals {
        try all(.totals, db.rows(Self.selectTotals, partition)) {
            StateTotals(
                accounts: Int(try $0.integer(1)), conversations: Int(try $0.integer(2)), lastSentAt: try $0.integer(3))
        }.first ?? StateTotals()
    }

    private static let selectTotals = CheckedTable.totals.select("partition = ?")

    private func accountsToClean() throws -> [AccountRecord] {
        let sql = """
            SELECT \(CheckedTable.accounts.selected(as: "t")) FROM accounts t INDEXED BY accounts_to_clean
            WHERE partition = ? AND needs_cleanup
            """
        return try all(.accounts, db.rows(sql, partition)) { try $0.decoded(2) }
    }

    private func files() throws -> [FileRecord] {
        try partitioned(.files, by: "id") { try $0.decoded(2) }
    }

    private func signingKeys() throws -> [SigningKey] {
        try partitioned(.signingKeys, by: "id") { row in
            SigningKey(
                id: try row.text(1), secret: try row.buffer(2), createdAt: try row.integer(3),
                activeAt: try row.integer(4))
        }
    }

    private func apiKeys() throws -> [APIKey] {
        try partitioned(.apiKeys, by: "partition") { row in
            var list = try row.buffer(1)
            do { return try APIKey.decode(list: &list) } catch { throw StoreError.internalError("API keys: \(error)") }
        }.first ?? []
    }

    private func calls() throws -> [CallRow] {
        try partitioned(.calls, by: "node, store, id") { row in
            guard let answer = CallRow.Answer(code: try row.integer(5)) else {
                throw StoreError.internalError("a call's answer \(try row.integer(5)) is unknown")
            }
            return CallRow(
                caller: RaftPeer(node: NodeID(try row.text(1)), store: StoreID(try row.bits(2))), id: try row.bits(3),
                oldest: try row.bits(4), answer: answer, index: try row.bits(6))
        }
    }

    private func ring() throws -> Ring? {
        try partitioned(.ring, by: "partition") { try $0.decoded(1) as Ring }.first
    }

    private func reports() throws -> [MessageReport] {
        try partitioned(.reports, by: "reported_at, conversation, seq, reporter") { row in
            MessageReport(
                conversation: ConversationID(try row.uuid(1)), seq: try row.bits(2), reporter: UserID(try row.uuid(3)),
                reason: try row.text(4), reportedAt: try row.integer(5))
        }
    }

    private func feeds() throws -> [FeedCursor] {
        try partitioned(.feeds, by: "name") {
            FeedCursor(name: try $0.text(1), index: try $0.bits(2), pauseReason: try $0.optionalText(3))
        }
    }

    private func pushSetup() throws -> PushSetup? {
        try partitioned(.pushSetup, by: "partition") { row in
            PushSetup(in: partition, key: try row.buffer(1), isOn: try row.integer(2) != 0)
        }.first
    }

    private func sendOrders() throws -> [SendOrderRow] {
        try partitioned(.sendOrders, by: "id, session") { row in
            SendOrderRow(
                session: SessionID(try row.bits(2)), conversation: ConversationID(try row.uuid(1)),
                run: UInt32(truncatingIfNeeded: try row.integer(3)), counter: try row.bits(4), index: try row.bits(5))
        }
    }

    private func partitioned<T>(_ table: CheckedTable, by order: String, _ decode: (Row) throws -> T) throws -> [T] {
        try all(table, db.rows(table.select("partition = ? ORDER BY \(order)"), partition), decode)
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

extension Row {
    func tag<Tag: RawRepresentable>(_ index: Int) throws(StoreError) -> Tag where Tag.RawValue == UInt8 {
        guard let raw = UInt8(exactly: try integer(index)), let tag = Tag(rawValue: raw) else {
            throw .internalError("a column holds an unknown \(Tag.self)")
        }
        return tag
    }
}
