import GRDB
import NIOCore
import RoostConsensus
import RoostModel
import RoostProtocol

/// Reads one partition's state tables in key order. Throws `.damagedState` for a wrong checksum, and `.internalError`
/// for an intact row that cannot be decoded.
struct StateReader {
    private let db: Database
    private let partition: PartitionID

    init(_ db: Database, _ partition: PartitionID) {
        self.db = db
        self.partition = partition
    }

    func snapshot() throws -> StateSnapshot {
        let applied = try applied()
        return StateSnapshot(
            appliedIndex: applied.index, accounts: try accounts(), devices: try devices(), files: try files(),
            pushSetup: try pushSetup(), pushMarks: try pushMarks(),
            conversations: try conversations(), members: try members(), cursors: try cursors(), feeds: try feeds(),
            sendOrders: try sendOrders(), calls: try calls(), apiKeys: try apiKeys(),
            signingKeys: try signingKeys(), ring: try ring(),
            reports: try reports(),
            hidingReceipts: try partitioned(.receiptsHidden, by: "user") { UserID(try $0.uuid(1)) },
            lastStamp: applied.stamp)
    }

    private func applied() throws -> (index: UInt64, stamp: Int64) {
        try partitioned(.applied, by: "partition") { (try $0.bits(1), try $0.integer(2)) }.first ?? (0, 0)
    }

    private func accounts() throws -> [AccountRecord] {
        try partitioned(.accounts, by: "user") { try $0.decoded(2) }
    }

    private func files() throws -> [FileRecord] {
        try partitioned(.files, by: "id") { try $0.decoded(2) }
    }

    private func devices() throws -> [DeviceRecord] {
        try partitioned(.devices, by: "user, device") { row in
            var record = DeviceRecord(
                user: UserID(try row.uuid(1)), device: DeviceID(validated: try row.text(2)),
                startAt: try row.integer(3), createdAt: try row.integer(4), seenAt: try row.integer(5))
            record.tokens = try row.decodedIfPresent(6) ?? DeviceTokens()
            record.push = try row.decodedIfPresent(7)
            return record
        }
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

    /// Last seq and time are those of the newest message.
    private func conversations() throws -> [ConversationRow] {
        let first = Self.keyColumns + CheckedTable.conversations.columns.count + 1
        return try rows(
            """
            SELECT \(CheckedTable.conversationKeys.selected(as: "k")),
                \(CheckedTable.conversations.selected(as: "t")), \(CheckedTable.messages.selected(as: "m"))
            FROM conversation_keys k CROSS JOIN conversations t ON t.conversation = k.key
            LEFT JOIN messages m ON m.conversation = k.key
                AND m.seq = (SELECT max(seq) FROM messages WHERE conversation = k.key)
            WHERE k.partition = ? ORDER BY k.id
            """, [(.conversationKeys, 0), (.conversations, Self.keyColumns)]
        ) { row in
            let isEmpty = row.isNull(first)
            if !isEmpty { try row.check(.messages, of: partition, first: first) }
            let sentAt = isEmpty ? 0 : try row.integer(first + 3)
            let isMessage = isEmpty ? true : try row.bits(first + 6) == 0
            let at = Self.keyColumns
            return ConversationRow(
                id: ConversationID(try row.uuid(2)), type: try row.tag(at + 1), name: try row.optionalText(at + 2),
                avatar: try row.optionalText(at + 3), ttl: UInt32(clamping: try row.integer(at + 11)),
                createdAt: try row.integer(at + 4),
                creator: UserID(try row.uuid(at + 5)), parametersHash: try row.bits(at + 6),
                lastSeq: isEmpty ? 0 : try row.bits(first + 1), lastSentAt: sentAt,
                lastNumber: isEmpty ? 0 : try row.bits(first + 5),
                lastMessageAt: isMessage ? sentAt : try row.integer(first + 7),
                retention: ConversationRetention(
                    floor: try row.bits(at + 7), idFloor: try row.bits(at + 8), markSeq: try row.bits(at + 9),
                    markAt: try row.integer(at + 10)))
        }
    }

    private func members() throws -> [(conversation: ConversationID, member: MemberRow)] {
        try keyed(.members, by: "t.user") { id, row, first in
            var member = MemberRow(
                user: UserID(try row.uuid(first + 1)), role: try row.tag(first + 2),
                ranges: try SeqRange.decode(try row.buffer(first + 3)), hasWritten: try row.integer(first + 4) != 0)
            member.settings = try row.decodedIfPresent(first + 5) ?? MemberSettings()
            return (id, member)
        }
    }

    private func cursors() throws -> [CursorAdvance] {
        try keyed(.cursors, by: "t.user, t.device") { id, row, first in
            CursorAdvance(
                user: UserID(try row.uuid(first + 1)), device: DeviceID(validated: try row.text(first + 2)),
                conversation: id, seq: try row.bits(first + 3))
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

    private func pushMarks() throws -> [PushMark] {
        try keyed(.pushMarks, by: "t.user, t.device") { id, row, first in
            let target = PushTarget(
                conversation: id, user: UserID(try row.uuid(first + 1)),
                device: DeviceID(validated: try row.text(first + 2)))
            return PushMark(
                target, settled: try row.bits(first + 3), shown: try row.bits(first + 4),
                cleared: try row.bits(first + 5))
        }
    }

    private func sendOrders() throws -> [SendOrderRow] {
        try keyed(.sendOrders, by: "t.session") { id, row, first in
            SendOrderRow(
                session: SessionID(try row.bits(first + 1)), conversation: id,
                run: UInt32(truncatingIfNeeded: try row.integer(first + 2)), counter: try row.bits(first + 3),
                index: try row.bits(first + 4))
        }
    }

    /// The columns of `conversation_keys` and its checksum, which come first in a row of `keyed`.
    private static let keyColumns = CheckedTable.conversationKeys.columns.count + 1

    private func partitioned<T>(_ table: CheckedTable, by order: String, _ decode: (Row) throws -> T) throws -> [T] {
        try rows(
            "SELECT \(table.selected(as: "t")) FROM \(table.name) t WHERE partition = ? ORDER BY \(order)",
            [(table, 0)], decode)
    }

    /// Rows of a table of conversations.
    private func keyed<T>(
        _ table: CheckedTable, by order: String, _ decode: (ConversationID, Row, Int) throws -> T
    ) throws -> [T] {
        try rows(
            """
            SELECT \(CheckedTable.conversationKeys.selected(as: "k")), \(table.selected(as: "t"))
            FROM conversation_keys k CROSS JOIN \(table.name) t ON t.conversation = k.key
            WHERE k.partition = ? ORDER BY k.id, \(order)
            """, [(.conversationKeys, 0), (table, Self.keyColumns)]
        ) { row in try decode(ConversationID(try row.uuid(2)), row, Self.keyColumns) }
    }

    private func rows<T>(
        _ sql: String, _ checked: [(table: CheckedTable, first: Int)], _ decode: (Row) throws -> T
    ) throws -> [T] {
        let cursor = try db.rows(sql, partition)
        var values: [T] = []
        while let row = try cursor.next() {
            for part in checked { try row.check(part.table, of: partition, first: part.first) }
            values.append(try decode(row))
        }
        return values
    }
}

extension Row {
    fileprivate func tag<Tag: RawRepresentable>(_ index: Int) throws(StoreError) -> Tag where Tag.RawValue == UInt8 {
        guard let raw = UInt8(exactly: try integer(index)), let tag = Tag(rawValue: raw) else {
            throw .internalError("a column holds an unknown \(Tag.self)")
        }
        return tag
    }
}
