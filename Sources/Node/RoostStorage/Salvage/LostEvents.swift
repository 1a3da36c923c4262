import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// Replaces each event (a message or a change) that has lost its row in `messages` or its log entry to damage. The
/// replacement is a *blank*: a placeholder that keeps the event's seq in use. Readers skip a blank, as they skip a
/// renaming of the conversation that a later renaming has replaced.
struct LostEvents {
    /// A row of `messages`.
    private struct Event {
        var seq: UInt64
        var index: UInt64
        var sentAt: Int64
        var number: UInt64
        /// The seq of the message that the event changes. It is 0 for a message, and equals `seq` for a change of the
        /// conversation itself.
        var target: UInt64
        var lastMessageAt: Int64

        init(seq: UInt64, index: UInt64, sentAt: Int64, number: UInt64, target: UInt64, lastMessageAt: Int64) {
            self.seq = seq
            self.index = index
            self.sentAt = sentAt
            self.number = number
            self.target = target
            self.lastMessageAt = lastMessageAt
        }

        init(_ row: Row) throws {
            try self.init(
                seq: row.bits(1), index: row.bits(2), sentAt: row.integer(3), number: row.bits(5), target: row.bits(6),
                lastMessageAt: row.integer(row.bits(6) == 0 ? 3 : 7))
        }
    }

    private let db: Database
    private let partition: PartitionID
    private let log: LogWriter
    private let time: Int64
    private var rows: StateRowWriter
    private(set) var losses: [String] = []

    init(_ db: Database, _ partition: PartitionID, _ log: LogWriter, keys: ConversationKeys, at time: Int64) throws {
        self.db = db
        self.partition = partition
        self.log = log
        self.time = time
        rows = try StateRowWriter(db, keys: keys, log: log)
    }

    /// Finds the lost events of the partition, and replaces them with blanks.
    /// - Parameters:
    ///   - removed: the damaged rows of all tables, which are already deleted.
    ///   - gapped: the keys of the conversations whose seqs have a gap.
    mutating func replace(_ removed: [DamagedRow], gapped: [Int64], hasLostEntries: Bool) throws {
        let claims = try removed.filter { [.messages, .messageChanges, .expiring].contains($0.table) }
            .map { (key: try conversation(of: $0), row: $0) }
        var keys = Set(gapped + claims.compactMap(\.key))
        if hasLostEntries {
            let sql = """
                SELECT DISTINCT conversation FROM messages m WHERE \(CheckedTable.messages.isOfPartition)
                AND NOT EXISTS (SELECT 1 FROM log_index WHERE position = ?2 + m.idx)
                """
            let arguments: StatementArguments = [Int64(partition.value), LogPosition(partition, 0).rowID]
            keys.formUnion(try Int64.fetchAll(db, sql: sql, arguments: arguments))
        }
        for key in keys.sorted() {
            guard let row = try db.row(.conversationKeys, of: partition, key: key).map({ try $0.uuid(2) }) else {
                continue
            }
            try mend(ConversationID(row), key, claims: claims.filter { $0.key == key }.map(\.row))
        }
        if losses.isEmpty, claims.contains(where: { $0.row.table != .messageChanges }) { losses.append("a message") }
    }

    /// Returns the key of the conversation to which a damaged row belonged. The row's own column may be the damaged
    /// part. So if a row of `messages` points to a log entry that now lacks a row, that entry's conversation is
    /// preferred.
    private func conversation(of row: DamagedRow) throws -> Int64? {
        guard row.table == .messages, let index = row.stored.integer(2),
            let id = try LogRow.intact(UInt64(clamping: index), of: partition, db)?.stamped?.command
                .extendedConversation,
            let key = try ConversationKeys.select(ConversationKey(partition: partition, id: id), db),
            try db.firstInteger("SELECT 1 FROM messages WHERE conversation = ? AND idx = ?", key, index) == nil
        else { return row.stored.integer(0) }
        return key
    }

    private mutating func mend(_ id: ConversationID, _ key: Int64, claims: [DamagedRow]) throws {
        guard let conversation = try StateReader(db, partition).row(of: id, key: key) else { return }
        // These messages have lost their expiry time, so they are removed now.
        let expired = claims.filter { $0.table == .expiring }.compactMap { $0.stored.integer(1) }
        let reader = try MessageReader(db, partition, id, key)
        var lost = [Event]()
        var previous = Event?.none
        var hasGap = false
        let all = try db.rows(LogRow.selectMessages + " ORDER BY m.seq", LogPosition(partition, 0), key)
        while let row = try all.next() {
            try row.check(.messages, of: partition)
            let event = try Event(row)
            if let previous, event.seq > previous.seq + 1 {
                lost += try blanks(after: previous, before: event, in: id)
                hasGap = true
            }
            if previous == nil, event.index > 1 { try LogSweep(db, partition).note(1...event.index - 1) }
            previous = event
            let entry = try? LogRow.read(
                row, position: LogPosition(partition, event.index), first: MessageReader.logColumn)
            var isLost = entry == nil || expired.contains(Int64(clamping: event.seq))
            if event.target == 0, event.seq > conversation.retention.floor,
                entry?.stamped?.command.sending?.removedHash != nil
            {
                let changes = try reader.changes(of: event.seq)
                isLost = isLost || changes[.edit] == nil && changes[.delete] == nil
            }
            if isLost { lost.append(event) }
        }
        if !hasGap, claims.contains(where: { $0.table == .messages }) {
            let start = Event(
                seq: max(1, conversation.retention.idFloor) - 1, index: 0, sentAt: conversation.createdAt, number: 0,
                target: 0, lastMessageAt: 0)
            lost += try blanks(after: previous ?? start, before: nil, in: id)
            if lost.isEmpty { losses.append("the oldest message of conversation \(id)") }
        }
        for event in lost { try blank(event, id, key) }
        // An edit's entry holds the only text of the edited message, so losing the edit loses the message too.
        let sql = "SELECT target FROM message_changes WHERE conversation = ? AND kind = ? AND seq = ?"
        for event in lost {
            guard let target = try db.firstInteger(sql, key, Int64(ChangeKind.edit.rawValue), event.seq),
                let edited = try db.row(.messages, of: partition, key: key, target).map(Event.init)
            else { continue }
            try blank(edited, id, key)
        }
    }

    /// Returns blanks for the missing rows between `previous` and `next`. If `next` is nil, it returns a blank for a
    /// missing last row, provided that the log has an entry for such a row. Each blank gets a log index that the lost
    /// event can have had.
    private func blanks(after previous: Event, before next: Event?, in id: ConversationID) throws -> [Event] {
        let last = try next.map { $0.index - 1 } ?? StateReader(db, partition).applied().index
        guard previous.index < last else { return [] }
        let count = Int(clamping: next.map { $0.seq - previous.seq - 1 } ?? 1)
        var own = [UInt64]()
        var taken = Set<UInt64>()
        try LogRow.scanIndexed(previous.index + 1...last, of: partition, db) { position, row in
            taken.insert(position.index)
            let entry = try? LogRow.read(row, position: position)
            if entry?.stamped?.command.extendedConversation == id { own.append(position.index) }
            return own.count < count
        }
        if next != nil {
            own += (previous.index + 1...last).lazy.filter { !taken.contains($0) }.prefix(count - own.count)
        }
        try LogSweep(db, partition).note(previous.index + 1...last)
        let highest = next.map { $0.number - ($0.target == 0 && $0.number > 0 ? 1 : 0) } ?? .max
        return zip(UInt64(1)..., own.sorted()).map { step, index in
            Event(
                seq: previous.seq + step, index: index, sentAt: previous.sentAt + Int64(step),
                number: min(highest, previous.number + step), target: 0, lastMessageAt: previous.lastMessageAt)
        }
    }

    private mutating func blank(_ event: Event, _ id: ConversationID, _ key: Int64) throws {
        let send = SendCommand(
            conversation: id, peer: nil, sender: UserID(.zero), device: .reader, id: MessageID(.zero), type: "",
            content: ByteBuffer(), order: .none, removedHash: 0)
        let payload = StampedCommand(stamp: event.sentAt, command: .send(send)).encoded
        let term = try db.base(of: partition).term
        try log.drop(event.index...event.index, of: partition, db)
        try log.insert(
            [RaftEntry(index: event.index, term: term, kind: .command, payload: payload)], into: partition, at: time)
        // A change of the conversation itself is read from the tables alone, so its rows can stay as they are.
        guard event.target != event.seq else { return }
        try db.insert(
            .messages, key, event.seq, event.index, event.sentAt, 0, event.number, event.seq, event.lastMessageAt)
        // Nobody can delete a blank, so the lost message's edits must lose their text now.
        let sql = "SELECT seq FROM messages WHERE conversation = ?1 AND seq > ?2 AND target = ?2"
        for seq in try Int64.fetchAll(db, sql: sql, arguments: [key, Int64(clamping: event.seq)]) {
            try rows.strip(SeqRange(after: UInt64(seq) - 1, through: UInt64(seq)), of: id, partition)
        }
        try rows.forgetMessages(through: event.seq, from: event.seq, key, partition)
        try db.insert(
            .messageChanges, key, event.seq, Int64(ChangeKind.replacedUpdate.rawValue), event.seq, ByteBuffer())
        losses.append("seq \(event.seq) of conversation \(id)")
    }

    /// Rebuilds a conversation's rows of `message_ids` from the log.
    func indexIDs(of key: Int64) throws {
        let sql =
            "SELECT id_floor FROM conversations WHERE \(CheckedTable.conversations.isOfPartition) AND conversation = ?2"
        guard let floor = try db.firstInteger(sql, partition, key) else { return }
        try db.run("DELETE FROM message_ids WHERE conversation = ?", key)
        let index = MessageIDIndex(db: db, partition: partition, key: key)
        var items: [MessageIDIndex.Item] = []
        let all = try db.rows(
            LogRow.selectMessages + " AND m.seq > ?3 ORDER BY m.seq", LogPosition(partition, 0), key, floor)
        while let row = try all.next() {
            guard row.isWhole(.messages) else { continue }
            let event = try Event(row)
            let send = try? SendCommand(
                row, position: LogPosition(partition, event.index), first: MessageReader.logColumn)
            if let send, event.target != event.seq { items.append(.init(hash: send.id.storedHash, seq: event.seq)) }
            guard MessageIDIndex.endsRun(event.seq) else { continue }
            try index.add(exchange(&items, with: []))
            try index.merge(through: event.seq)
        }
        try index.add(items)
    }
}
