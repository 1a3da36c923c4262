import GRDB
package import RoostChat
import RoostModel
import RoostProtocol

/// Reads accounts and conversations by key, for a partition's cache.
extension StateReader {
    /// Finding a key takes about as long as reading this many rows in a row.
    static let seekCost = 16

    package func rows(for request: StateRequest) throws -> StateRows {
        var found = StateRows()
        found.cost = request.count * Self.seekCost
        for user in request.accounts {
            let record = try find(user, by: Self.accountLookup) { try $0.decoded(2) as AccountRecord }
            let devices =
                record == nil
                ? [] : try all(DeviceRecord.table, db.rows(Self.devicesOfUser, partition, user), DeviceRecord.init)
            let footprint = try find(user, by: Self.footprintLookup, Footprint.init)?.partitions ?? PartitionSet()
            found.accounts.append((user, AccountState(record, devices: devices, footprint: footprint)))
            found.cost += devices.count
        }
        for user in request.quotas {
            let quota = try find(user, by: Self.quotaLookup) {
                Quota(conversations: Int(try $0.integer(2)), members: Int(try $0.integer(3)))
            }
            found.quotas.append((user, quota ?? Quota()))
        }
        for id in request.conversations {
            let before = found.cost
            let conversation = try conversation(id, rowLimit: request.rowLimit, cost: &found.cost)
            if found.cost - before <= request.rowLimit { found.conversations.append((id, conversation)) }
        }
        for user in request.memberships {
            guard let views = try views(of: user, atMost: request.membershipLimit, cost: &found.cost) else { continue }
            found.memberships.append((user, Memberships(views)))
        }
        return found
    }

    /// Stops at the first row beyond `rowLimit`.
    private func conversation(_ id: ConversationID, rowLimit: Int, cost: inout Int) throws -> ConversationState? {
        try find(id, by: Self.keyLookup) { keyRow in
            let key = try keyRow.integer(0)
            guard var state = try row(of: id, key: key).map({ ConversationState($0) }) else { return nil }
            state.lastReplySeq = try ReplyRows(db: db, partition: partition, key: key).lastSeq()
            var count = 0
            defer { cost += count }
            func read(_ part: Part, _ body: (Row) throws -> Void) throws {
                let rows = try db.rows(part.whole, key)
                while count <= rowLimit, let row = try rows.next() {
                    try row.check(part.table, of: partition)
                    try body(row)
                    count += 1
                }
            }
            try read(Self.members) { state.restore(try MemberRow($0)) }
            try read(Self.cursors) { state.restore(try CursorAdvance($0, in: id)) }
            for (kind, sql) in Self.groupRows where !state.isDirect {
                let rows = try db.rows(sql, key)
                while count <= rowLimit, let row = try rows.next() {
                    try row.check(kind.table, of: partition)
                    try kind.init(columns: row, in: id).restore(into: &state)
                    count += 1
                }
            }
            for (kind, part) in Self.deviceRows {
                try read(part) { row in state.restore(try kind.init(columns: row, in: id)) }
            }
            return state
        }
    }

    /// Last seq and time are those of the newest message. Nil if only the key is left, as during a rebuild.
    func row(of id: ConversationID, key: Int64) throws -> ConversationRow? {
        let found = try all(.conversations, db.rows(CheckedTable.conversations.lookup, key)) {
            try ConversationRow($0, id: id)
        }
        guard var conversation = found.first else { return nil }
        _ = try all(.messages, db.rows(Self.newestMessage, key)) { try conversation.setNewestMessage($0) }
        return conversation
    }

    /// Throws if the conversation's key only seems to be missing, because its row is damaged.
    func checkMissingKey(of id: ConversationID) throws { _ = try find(id, by: Self.keyLookup) { _ in true } }

    /// A row with a damaged id looks absent, and its username would be free to take. A search that such a row has misled
    /// ends next to it, so both neighbours are checked before the answer is "none".
    private func find<Kind, Value>(_ id: Identifier<Kind>, by lookup: Lookup, _ decode: (Row) throws -> Value?) throws
        -> Value?
    {
        for sql in lookup.statements {
            let rows = try db.rows(sql, partition, id)
            guard let row = try rows.next() else { continue }
            try row.check(lookup.table, of: partition)
            if try row.uuid(lookup.column) == id.uuid { return try decode(row) }
        }
        return nil
    }

    // MARK: Statements

    private struct Lookup {
        let table: CheckedTable
        let column: Int
        let statements: [String]

        init(_ table: CheckedTable, column: Int) {
            self.table = table
            self.column = column
            let name = table.columns[column]
            statements = [
                table.select("partition = ? AND \(name) >= ? ORDER BY \(name) LIMIT 1"),
                table.select("partition = ? AND \(name) < ? ORDER BY \(name) DESC LIMIT 1"),
            ]
        }
    }

    /// A table with rows for a conversation's members.
    struct Part {
        let table: CheckedTable
        let whole: String

        init(_ table: CheckedTable) {
            self.table = table
            whole = table.select("conversation = ?")
        }
    }

    private static let accountLookup = Lookup(.accounts, column: 1)
    private static let footprintLookup = Lookup(Footprint.table, column: 1)
    private static let quotaLookup = Lookup(.quotas, column: 1)
    private static let keyLookup = Lookup(.conversationKeys, column: 2)
    private static let members = Part(.members)
    private static let cursors = Part(.cursors)
    static let deviceRows = Features.rows.compactMap { $0 as? any DeviceRow.Type }.map {
        (kind: $0, part: Part($0.table))
    }
    private static let groupRows = Features.rows.compactMap { $0 as? any GroupRow.Type }.map {
        (kind: $0, sql: $0.table.select("conversation = ?"))
    }
    private static let devicesOfUser = DeviceRecord.table.select("partition = ? AND user = ? ORDER BY device")
    private static let newestMessage = CheckedTable.messages.select("conversation = ? ORDER BY seq DESC LIMIT 1")
}

extension ConversationRow {
    /// Decodes a row of `conversations`, which says nothing about the newest message.
    init(_ row: Row, id: ConversationID) throws {
        self.init(
            id: id, type: try row.tag(1), name: try row.optionalText(2), avatar: try row.optionalText(3),
            ttl: UInt32(clamping: try row.integer(11)), createdAt: try row.integer(4),
            creator: UserID(try row.uuid(5)), parametersHash: try row.bits(6), lastSeq: 0, lastSentAt: 0,
            retention: ConversationRetention(
                floor: try row.bits(7), idFloor: try row.bits(8), markSeq: try row.bits(9),
                markAt: try row.integer(10)))
    }

    /// - Parameter row: the conversation's last row in `messages`.
    mutating func setNewestMessage(_ row: Row) throws {
        lastSeq = try row.bits(1)
        lastSentAt = try row.integer(3)
        lastNumber = try row.bits(5)
        lastMessageAt = try row.integer(try row.bits(6) == 0 ? 3 : 7)
    }
}

extension MemberRow {
    /// Decodes a row of `members`.
    init(_ row: Row) throws {
        self.init(
            user: UserID(try row.uuid(1)), role: try row.tag(2), ranges: try SeqRange.decode(try row.buffer(3)),
            hasWritten: try row.integer(4) != 0, settings: try row.decodedIfPresent(5) ?? MemberSettings())
    }
}

extension CursorAdvance {
    /// Decodes a row of `cursors`.
    init(_ row: Row, in conversation: ConversationID) throws {
        self.init(
            user: UserID(try row.uuid(1)), device: DeviceID(validated: try row.text(2)), conversation: conversation,
            seq: try row.bits(3))
    }
}
