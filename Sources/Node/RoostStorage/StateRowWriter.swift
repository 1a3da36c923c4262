import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Writes rows of the state tables within one transaction.
struct StateRowWriter {
    /// Keys created or read in this transaction. They enter the shared cache only after the commit.
    private(set) var fresh: [(ConversationKey, ConversationKeys.Known)] = []

    /// The keys of the conversations that may have lost text, which must leave the search index soon.
    private(set) var changed: [Int64] = []
    private(set) var events: [(key: Int64, seq: UInt64)] = []

    /// Something was removed: there may be pages to give back.
    var hasRemoved = false

    /// What the rows of the partition being written add to its totals.
    private var added = StateTotals()

    let db: Database
    let log: LogWriter
    private let keys: ConversationKeys
    private var freshPositions: [ConversationKey: Int] = [:]
    /// The conversation looked up last: a message comes with other rows of its conversation.
    private var latest: (conversation: ConversationKey, known: ConversationKeys.Known)?
    /// By conversation key. They share rows, so they are written together.
    private var newIDs: [Int64: [MessageIDIndex.Item]] = [:]
    private var insertMessage: BoundStatement
    private var insertSendOrder: BoundStatement
    /// A message moves several cursors, which share statements.
    private var newCursors: [(key: Int64, cursor: CursorAdvance)] = []
    private static let insertCursors = BulkInsert.Statements(into: "cursors", columns: 5, replacing: true)

    init(_ db: Database, keys: ConversationKeys, log: LogWriter) throws {
        self.db = db
        self.log = log
        self.keys = keys
        insertMessage = try BoundStatement(db, CheckedTable.messages.insert)
        insertSendOrder = try BoundStatement(db, CheckedTable.sendOrders.insert)
    }

    mutating func write(_ changes: [StateChange], partition: PartitionID) throws {
        for change in StateChange.coalesced(changes) { try write(change, partition) }
        for key in newIDs.keys.sorted() { try writeIDs(of: key, partition) }
        try writeCursors()
        try writeTotals(partition)
    }

    private mutating func writeCursors() throws {
        guard !newCursors.isEmpty else { return }
        var rows = try BulkInsert(db, Self.insertCursors)
        try rows.insert(count: newCursors.count) { place, statement in
            let (key, cursor) = newCursors[place]
            try statement.bindRow(.cursors, key, cursor.user, cursor.device.text, cursor.seq)
        }
        newCursors.removeAll(keepingCapacity: true)
    }

    private mutating func writeTotals(_ partition: PartitionID) throws {
        guard added != StateTotals() else { return }
        let former = try StateReader(db, partition).totals()
        try db.insert(
            .totals, partition, former.accounts + added.accounts, former.conversations + added.conversations,
            max(former.lastSentAt, added.lastSentAt))
        added = StateTotals()
    }

    /// Brings a conversation's index of message ids up to date, and returns it.
    @discardableResult
    mutating func writeIDs(of key: Int64, _ partition: PartitionID) throws -> MessageIDIndex {
        let index = MessageIDIndex(db: db, partition: partition, key: key)
        if let items = newIDs.removeValue(forKey: key) { try index.add(items) }
        return index
    }

    private mutating func write(_ change: StateChange, _ partition: PartitionID) throws {
        switch change {
        case .message(let row): try write(row, partition)
        case .changed(let row):
            try write(row, partition)
            if [.edit, .delete].contains(row.change.kind) {
                changed.append(try known(row.conversation, partition).key)
            }
        case .conversation(let row): try write(row, partition)
        case .sendOrder(let row): try write(row, partition)
        case .stripped(let conversation, let range):
            try strip(range, of: conversation, partition)
            let key = try known(conversation, partition).key
            try forgetMessages(through: range.through ?? range.after, from: range.after + 1, key, partition)
        case .entryStripped(let index, let hash): try strip(index, hash: hash, partition)
        case .idsForgotten(let conversation, let range): try forgetIDs(range, of: conversation, partition)
        case .unsigned(let command):
            for event in try SignedEvents(command, partition, db).unsigned {
                try log.rewrite(event.entry, of: partition, db)
            }
        case .sendOrderExpired(let session, let conversation):
            try db.run(CheckedTable.sendOrders.delete, partition, conversation, session.value)
        case .cursor(let cursor):
            let key = try known(cursor.conversation, partition).key
            newCursors.append((key, cursor))
        case .member(let conversation, let row): try write(row, of: conversation, partition)
        case .account(let record): try write(record, partition)
        case .cursorsDropped(let devices): try dropCursors(of: devices, partition)
        case .quota(let user, let quota): try db.insert(.quotas, partition, user, quota.conversations, quota.members)
        case .row(let change): try write(change, partition)
        case .journal(let rows): try write(journal: rows, partition)
        }
    }

    private mutating func write(_ change: RowChange, _ partition: PartitionID) throws {
        let table = change.table
        var key = change.row.keyCells
        if table.isByConversation, case .uuid(let id)? = key.first {
            key[0] = .integer(try known(ConversationID(id), partition).key)
        } else {
            key.insert(.integer(Int64(partition.value)), at: 0)
        }
        if change.isDeletion { return try db.run(table.delete, key) }
        guard change.isMerged, let row = change.row as? any MergedRow else {
            return try db.insert(table, key, change.row.valueCells)
        }
        if let merged = try merged(row, key, partition) { try db.insert(table, key, merged.valueCells) }
    }

    private func merged<Kind: MergedRow>(_ row: Kind, _ key: [Cell], _ partition: PartitionID) throws -> Kind? {
        guard case .uuid(let id)? = row.keyCells.first else { return nil }
        let previous: Row? = try db.rows(Kind.table.lookupOrPrevious, key).next()
        try previous?.check(Kind.table, of: partition)
        return row.merged(with: try previous.map { try Kind(columns: $0, in: ConversationID(id)) })
    }

    private mutating func write(_ row: MessageRow, _ partition: PartitionID) throws {
        let key = try known(row.conversation, partition).key
        events.append((key, row.seq))
        added.lastSentAt = max(added.lastSentAt, row.sentAt)
        insertMessage.reset(.messages)
        try insertMessage.bind(key)
        try insertMessage.bind(bits: row.seq)
        try insertMessage.bind(bits: row.index)
        try insertMessage.bind(row.sentAt)
        try insertMessage.bind(bits: row.contentHash)
        try insertMessage.bind(bits: row.number)
        try insertMessage.bind(bits: row.target)
        try insertMessage.bind(row.lastMessageAt)
        try insertMessage.bindChecksum()
        try insertMessage.run()
        // A change of the conversation itself is never looked up by its id.
        if row.target != row.seq { newIDs[key, default: []].append(.init(hash: row.id.storedHash, seq: row.seq)) }
        if MessageIDIndex.endsRun(row.seq) { try writeIDs(of: key, partition).merge(through: row.seq) }
        if !row.mentions.isEmpty { try write(mentions: row.mentions, key, seq: row.seq) }
        if row.expiresAt > 0 { try db.insert(.expiring, key, row.seq, partition, row.expiresAt, row.sender) }
    }

    /// Nothing to do for a row that differs from the one written only in its last seq and time.
    private mutating func write(_ row: ConversationRow, _ partition: PartitionID) throws {
        var known = try known(row.id, partition)
        changed.append(known.key)
        let fingerprint = Self.fingerprint(row)
        added.lastSentAt = max(added.lastSentAt, row.lastSentAt)
        guard known.fingerprint != fingerprint else { return }
        if try db.firstInteger("SELECT 1 FROM conversations WHERE conversation = ?", known.key) == nil {
            added.conversations += 1
        }
        try db.insert(
            .conversations, known.key, Int64(row.type.rawValue), row.name, row.avatar, row.createdAt, row.creator,
            row.parametersHash, row.retention.floor, row.retention.idFloor, row.retention.markSeq, row.retention.markAt,
            Int64(row.ttl))
        known.fingerprint = fingerprint
        remember(known, ConversationKey(partition: partition, id: row.id))
    }

    private mutating func write(_ row: SendOrderRow, _ partition: PartitionID) throws {
        insertSendOrder.reset(.sendOrders)
        try insertSendOrder.bind(Int64(partition.value))
        try insertSendOrder.bind(row.conversation.uuid)
        try insertSendOrder.bind(bits: row.session.value)
        try insertSendOrder.bind(Int64(row.run))
        try insertSendOrder.bind(bits: row.counter)
        try insertSendOrder.bind(bits: row.index)
        try insertSendOrder.bindChecksum()
        try insertSendOrder.run()
    }

    private mutating func write(_ row: MemberRow, of conversation: ConversationID, _ partition: PartitionID) throws {
        let key = try known(conversation, partition).key
        try db.insert(
            .members, key, row.user, Int64(row.role.rawValue), SeqRange.encode(row.ranges), row.hasWritten ? 1 : 0,
            row.settings == MemberSettings() ? nil : row.settings.encoded)
        try db.insert(.memberships, partition, row.user, conversation)
    }

    private mutating func write(_ record: AccountRecord, _ partition: PartitionID) throws {
        if try db.firstInteger("SELECT 1 FROM accounts WHERE partition = ? AND user = ?", partition, record.user) == nil
        {
            added.accounts += 1
        }
        try db.insert(.accounts, partition, record.user, record.encoded, record.cleanup == nil ? 0 : 1)
        try SearchKey.write(record, partition, db)
    }

    private mutating func dropCursors(of devices: DroppedDevices, _ partition: PartitionID) throws {
        try writeCursors()
        for table in [.cursors] + StateReader.deviceRows.map({ $0.kind.table }) {
            let sql = """
                DELETE FROM \(table.name) WHERE user = ?2 AND conversation IN (
                    SELECT k.key FROM memberships m CROSS JOIN conversation_keys k USING (partition, id)
                    WHERE m.partition = ?1 AND m.user = ?2)
                """
            for (user, own) in devices {
                if own.isEmpty { try db.run(sql + " AND device != ?3", partition, user, DeviceID.reader.text) }
                for device in own { try db.run(sql + " AND device = ?3", partition, user, device.text) }
            }
        }
    }

    /// The conversation's key, made if there is none.
    mutating func known(
        _ id: ConversationID, _ partition: PartitionID
    ) throws -> ConversationKeys.Known {
        let conversation = ConversationKey(partition: partition, id: id)
        if let latest, latest.conversation == conversation { return latest.known }
        if let position = freshPositions[conversation] {
            latest = fresh[position]
            return fresh[position].1
        }
        if let known = keys.find(conversation) {
            latest = (conversation, known)
            return known
        }
        let known = ConversationKeys.Known(key: try ConversationKeys.selectOrInsert(conversation, db), fingerprint: 0)
        remember(known, conversation)
        return known
    }

    private mutating func remember(_ known: ConversationKeys.Known, _ conversation: ConversationKey) {
        latest = (conversation, known)
        if let position = freshPositions[conversation] {
            fresh[position].1 = known
        } else {
            freshPositions[conversation] = fresh.count
            fresh.append((conversation, known))
        }
    }

    /// A hash of the columns of `conversations`. Never 0. It has a secret key, because users choose the texts, and a
    /// collision would leave the table behind the state.
    private static func fingerprint(_ row: ConversationRow) -> UInt64 {
        var hasher = Hasher()
        let retention = row.retention
        hasher.combine(row.type.rawValue)
        for number in [row.parametersHash, UInt64(row.ttl), retention.floor, retention.idFloor, retention.markSeq] {
            hasher.combine(number)
        }
        for time in [row.createdAt, retention.markAt] { hasher.combine(time) }
        for text in [row.name, row.avatar] { hasher.combine(text) }
        return max(1, UInt64(truncatingIfNeeded: hasher.finalize()))
    }
}

extension SeqRange {
    /// Two integers of 8 bytes each, big-endian; `through` is all ones where it is open.
    static func encode(_ ranges: [SeqRange]) -> ByteBuffer {
        var buffer = ByteBuffer()
        for range in ranges { buffer.writeMultipleIntegers(range.after, range.through ?? .max) }
        return buffer
    }

    static func decode(_ buffer: ByteBuffer) throws(StoreError) -> [SeqRange] {
        var buffer = buffer
        var ranges: [SeqRange] = []
        while let (after, through) = buffer.readMultipleIntegers(as: (UInt64, UInt64).self) {
            ranges.append(SeqRange(after: after, through: through == .max ? nil : through))
        }
        guard buffer.readableBytes == 0 else { throw .internalError("a member's ranges are cut off") }
        return ranges
    }
}
