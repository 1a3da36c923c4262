import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// The `kind` column of `message_changes`.
typealias ChangeKind = MessageChange.Kind.Tag

/// Reads events of one conversation, in one transaction.
struct MessageReader {
    typealias Changes = [ChangeKind: (seq: UInt64, value: ByteBuffer)]

    let db: Database
    let partition: PartitionID
    private let conversation: ConversationID
    let key: Int64
    /// Saves the lookups in conversations without any, which most are.
    private let hasChanges: Bool
    private let hasExpiring: Bool
    let extensions: [any StoredExtension]
    /// The lowest and the highest seq as they are stored, or nil if there are no messages.
    private let storedBounds: (low: UInt64, high: UInt64)?

    var hasReplies: Bool { extensions.contains { $0 is ReplyRows } }

    init(_ db: Database, _ partition: PartitionID, _ conversation: ConversationID, _ key: Int64) throws {
        self.db = db
        self.partition = partition
        self.conversation = conversation
        self.key = key
        let row: Row? = try db.rows(Self.selectExtras, key).next()
        hasChanges = try row?.integer(0) != 0
        hasExpiring = try row?.integer(1) != 0
        extensions = try StoredExtensions.present(row?.integer(2) ?? 0, db: db, partition: partition, key: key)
        storedBounds = row.flatMap { SeqSearch.uncheckedBounds(in: $0.columns(from: 3)) }
    }

    /// Returns the lowest and highest seq, or nil if there are no messages.
    func bounds() throws -> ClosedRange<UInt64>? { try storedBounds.map(SeqSearch(db, partition, key).checked) }

    func page(_ query: MessageQuery) throws -> MessagePage {
        if let selection = query.selection { return try self.page(query, of: selection) { try self.page($0) } }
        var page = MessagePage()
        let search = SeqSearch(db, partition, key)
        guard let stored = try bounds() else { return page }
        var low = max(query.after &+ 1, stored.lowerBound)
        var high = min(query.before - 1, stored.upperBound)
        guard low <= high else { return page }
        page.messages.reserveCapacity(min(query.limit, Int(min(high - low + 1, 128))))
        if query.skip > 0 {
            // Numbers have no gaps, so that skipping is arithmetic and not a walk.
            let first = try search.before(low)
            let last = try search.row(high).number
            var (steps, passed) = (UInt64(query.skip), UInt64(0))
            // Each hidden message on the way takes one more step.
            for seq in query.descending ? query.hidden.reversed() : query.hidden where (low...high).contains(seq) {
                let number = try search.row(seq).number
                guard (query.descending ? last + 1 - number : number - first) <= steps else { break }
                steps += 1
                passed += 1
            }
            page.skipped = Int(min(steps, last - first) - passed)
            guard steps < last - first else { return page }
            if query.descending {
                high = try search.last { $0.number <= last - steps }
            } else {
                low = try search.last { $0.number <= first + steps } + 1
            }
        }
        var bytes = 0
        let span = query.wanted.includesChanges ? .max : Self.rowsPerSearch
        while high - low > span {
            // Runs of changes can be of any length, so after each part the next message is found by its number.
            if query.descending {
                try read(query, high - span, high, &bytes, into: &page)
                guard page.isWhole else { return page }
                let number = try search.before(high - span)
                high = try search.last { $0.number < number } + 1
            } else {
                try read(query, low, low + span, &bytes, into: &page)
                guard page.isWhole else { return page }
                let number = try search.row(low + span).number
                low = try search.last { $0.number <= number } + 1
            }
            guard low <= high else { return page }
        }
        try read(query, low, high, &bytes, into: &page)
        return page
    }

    /// - Parameters:
    ///   - kind: which events are read. By default the query says so.
    ///   - root: the thread, if `kind` is one.
    func read(
        _ query: MessageQuery, _ low: UInt64, _ high: UInt64, _ bytes: inout Int, into page: inout MessagePage,
        kind: PageStatements.Kind? = nil, root: UInt64 = 0
    ) throws {
        let statements = PageStatements.of(
            kind ?? (query.wanted.includesChanges ? .events : .messages), descending: query.descending)
        let rows = try db.rows(statements.events, LogPosition(partition, 0), key, low, high, root)
        let wantsReplies = query.asksExtensions && hasReplies
        var related: RelatedRows?
        /// Returns nil where a message's own lookups cost less.
        func relatedRows(from seq: UInt64, count: Int) throws -> RelatedRows? {
            if related?.seqs?.contains(seq) == true { return related }
            let rest = query.descending ? (low: low, high: seq) : (low: seq, high: high)
            guard count > 1, rest.low < rest.high else { return nil }
            let found = try db.rows(
                statements.related, LogPosition(partition, 0), key, rest.low, rest.high, root,
                min(count, RelatedRows.maxMessages), query.wanted.reader, wantsReplies ? 1 : 0, hasChanges ? 1 : 0,
                hasExpiring ? 1 : 0)
            related = try RelatedRows(found, of: partition)
            return related?.seqs?.contains(seq) == true ? related : nil
        }
        while let row = try rows.next() {
            guard page.messages.count < query.limit else {
                page.isWhole = false
                return
            }
            try row.check(.messages, of: partition)
            let needsRelated = try (hasChanges || hasExpiring || wantsReplies) && row.bits(6) == 0
            let known =
                try needsRelated ? relatedRows(from: row.bits(1), count: query.limit - page.messages.count) : nil
            if let found = try event(row, query, known, isBehind: &page.isBehind) {
                let fits = page.messages.isEmpty || query.hasRoom(for: found.message, after: bytes)
                bytes += found.message.payloadBytes
                guard fits else {
                    page.isWhole = false
                    return
                }
                page.messages.append(found)
            }
            page.reached = try row.bits(1)
        }
    }

    /// Nil for an event that was superseded, or removed by retention after the caller checked the floor.
    /// - Parameter related: rows that were read ahead for this event, if any were.
    private func event(
        _ row: Row, _ query: MessageQuery, _ related: RelatedRows?, isBehind: inout Bool
    ) throws -> LoggedMessage? {
        let (seq, index) = (try row.bits(1), try row.bits(2))
        if query.hidden.contains(seq) { return nil }
        if try row.bits(6) == seq {
            return try announcement(row, query, isBehind: &isBehind).map { .init(index: index, message: $0) }
        }
        let send = try SendCommand(row, position: LogPosition(partition, index), first: Self.logColumn)
        guard send.conversation == conversation else {
            throw StoreError.internalError(
                "partition \(partition), messages: index \(index) is of another conversation")
        }
        if case .everything = query.wanted, let change = send.change, send.details?.stream != nil,
            send.importedTime == nil
        {
            return try answer(change.target, endedBy: seq, at: index, query, isBehind: &isBehind)
        }
        if let change = send.change, change.kind != .hide, try isOvertaken(change, seq, query) { return nil }
        var changes: Changes = [:]
        var expiresAt: Int64?
        if let related, send.change == nil {
            changes = related.changes[seq] ?? [:]
            expiresAt = related.expiries[seq]
        } else if send.change == nil {
            if hasChanges { changes = try self.changes(of: seq) }
            expiresAt = try expiry(of: seq)
        }
        let isCutOff: Bool = try isCutOff(send, changes[.edit]?.seq, at: query.changesEnd)
        if isCutOff { changes[.edit] = nil }
        let sentAt: Int64 = try row.integer(3)
        var ttl: UInt32? = try changes[.delete].flatMap { try lifetime(of: send, sentAt: sentAt, endedBy: $0.seq) }
        let allChanges: Changes = changes
        if query.changesEnd < .max { changes = Self.changes(changes, through: query.changesEnd) }
        if let expiresAt, expiresAt <= query.time || changes[.delete] == nil {
            ttl = Message.lifetime(from: sentAt, until: expiresAt)
            if expiresAt <= query.time { changes[.delete] = (seq, ByteBuffer()) }
        }
        guard send.removedHash == nil || changes[.edit] != nil || changes[.delete] != nil || isCutOff else {
            isBehind = true
            return nil
        }
        if case .everything = query.wanted, send.details?.stream == .open { return nil }
        var message = Message(
            id: send.id, conversation: conversation, seq: seq, number: try row.bits(5), sender: send.sender,
            originDevice: send.device, type: send.type, content: send.content, sentAt: sentAt, details: send.details,
            change: send.change)
        if isCutOff {
            (message.type, message.content) = (send.removedHash == nil ? send.type : "text", ByteBuffer(string: #""""#))
            message.details?.stream = .interrupted
        }
        if let change = send.change, let logged = change.kind.tally {
            message.change?.kind = try current(logged, of: change.target, for: query.wanted.reader)
        }
        if !changes.isEmpty { try apply(changes, to: &message, for: query.wanted.reader, related, isBehind: &isBehind) }
        if allChanges[.extended]?.seq ?? 0 > query.changesEnd { try showFrozenTotals(in: &message, query) }
        if let ttl {
            var details = message.details ?? MessageDetails()
            details.ttl = ttl
            message.details = details
        }
        if query.asksExtensions, send.change == nil {
            for rows in extensions { try rows.add(to: &message, query, related) }
        }
        let revision: UInt64 = try revision(of: message, after: allChanges, query)
        message.revisedAt = revision > seq ? revision : 0
        return LoggedMessage(index: index, message: message)
    }

    /// Whether the send is a streamed message that was still open when the reader left or blocked its sender.
    private func isCutOff(_ send: SendCommand, _ lastEdit: UInt64?, at end: UInt64) throws -> Bool {
        guard end < .max, send.change == nil, send.details?.stream == .open else { return false }
        guard let lastEdit else { return true }
        return try lastEdit > end && command(lastEdit).0.details?.stream != nil
    }

    /// The lifetime of a deleted message, if it had expired. Deletions from before version 1.2 do not state it, so then
    /// only a lifetime that the sender gave is known.
    private func lifetime(of send: SendCommand, sentAt: Int64, endedBy seq: UInt64) throws -> UInt32? {
        let (deletion, deletedAt): (SendCommand, Int64) = try command(seq)
        let given: UInt32? = send.details?.ttl.flatMap { sentAt + Int64($0) * 1_000_000 <= deletedAt ? $0 : nil }
        return deletion.details?.ttl ?? given
    }

    /// A streamed message as it is now, in the place of its end.
    private func answer(
        _ seq: UInt64, endedBy endSeq: UInt64, at index: UInt64, _ query: MessageQuery, isBehind: inout Bool
    ) throws -> LoggedMessage? {
        var (single, page, bytes) = (query, MessagePage(), 0)
        single.wanted = .messages(for: nil)
        try read(single, seq, seq, &bytes, into: &page)
        if page.isBehind { isBehind = true }
        guard var found = page.messages.first else { return nil }
        (found.index, found.endSeq) = (index, endSeq)
        return found
    }

    /// A change of the conversation itself; nil once retention has removed it, or a later name has replaced it.
    private func announcement(_ row: Row, _ query: MessageQuery, isBehind: inout Bool) throws -> Message? {
        // Its target is the event itself.
        let seq = try row.bits(1)
        guard let stored = try changes(of: seq).values.first(where: { $0.seq == seq }) else {
            if case .everything = query.wanted { isBehind = true }
            return nil
        }
        guard stored.value.readableBytes > 0 else { return nil }
        let change = try decode(stored.value)
        if change.update?.isReplaced == true, query.selection != .events { return nil }
        return try Message(change, of: conversation, number: row.bits(5), sentAt: row.integer(3))
    }

    /// The tally with its totals and its users' choices as they are now, since the log keeps none below its base.
    private func current(_ logged: any Tally, of target: UInt64, for reader: UserID?) throws -> MessageChange.Kind {
        let rows: TallyRows = TallyRows(table: logged.table, db: db, partition: partition, key: key)
        var users: [UserID] = logged.choices.map(\.user)
        if let reader, type(of: logged).repeatsOwnChoice, !users.contains(reader) { users.append(reader) }
        let stored: (any Tally)? = try changes(of: target)[logged.kind.tag].flatMap {
            try decode($0.value).kind.tally
        }
        let choices: [Choice] = try users.map { Choice(of: $0, try rows.values(of: $0, for: target)) }
        return (stored ?? logged.withoutTotals).shown(with: choices).kind
    }

    func tallies(of changes: Changes) throws -> [any Tally] {
        try changes.values.compactMap { try decode($0.value).kind.tally }
    }

    private func decode(_ value: ByteBuffer) throws -> MessageChange {
        do { return try MessageChange.decoded(value) } catch {
            throw StoreError.internalError("partition \(partition), message_changes: \(error)")
        }
    }

    /// The changes up to `end`. If the text was edited later, the old text is gone and the message appears deleted.
    private static func changes(_ changes: Changes, through end: UInt64) -> Changes {
        var known = changes.filter { $0.value.seq <= end || $0.key == .delete }
        if let edit = changes[.edit], edit.seq > end { known[.delete] = (edit.seq, ByteBuffer()) }
        return known
    }

    private func apply(
        _ changes: Changes, to message: inout Message, for reader: UserID?, _ related: RelatedRows?,
        isBehind: inout Bool
    ) throws {
        var state = MessageState()
        guard changes[.delete] == nil else {
            state.isDeleted = true
            (message.type, message.content, message.state) = ("deleted", ByteBuffer(string: "null"), state)
            message.details = message.details.flatMap { MessageDetails($0.extensions.remnant) }
            return
        }
        if let edit = changes[.edit] {
            let (command, time) = try self.command(edit.seq)
            if command.removedHash != nil { isBehind = true }
            (message.type, message.content) = (command.type, command.content)
            (message.details, state.editedAt) = (command.details, time)
            if let unchanged = command.details?.extensions[UnchangedText.self] {
                state.editedAt = unchanged.editedAt
                message.details?.extensions[UnchangedText.self] = nil
                if message.details?.isEmpty == true { message.details = nil }
            }
        }
        try showButtons(of: &message, after: changes)
        let kinds: [MessageChange.Kind] = try changes.values.sorted { $0.seq < $1.seq }.map {
            try decode($0.value).kind
        }
        for kind in kinds where kind.tally == nil { kind.apply(to: &state) }
        message.state = state == MessageState() ? nil : state
        let seq: UInt64 = message.seq
        for tally in kinds.compactMap(\.tally) {
            let rows: TallyRows = TallyRows(table: tally.table, db: db, partition: partition, key: key)
            try tally.show(in: &message) {
                try related?.ownChoice(in: tally.table, for: seq) ?? reader.map { try rows.values(of: $0, for: seq) }
                    ?? []
            }
        }
    }

    /// Whether the change can be skipped: a later one supersedes it, or this page already has the updated message.
    private func isOvertaken(_ change: MessageChange, _ seq: UInt64, _ query: MessageQuery) throws -> Bool {
        switch query.wanted {
        case .messages: return false
        case .everything: if change.kind != .edit { return false }
        case .events(let reader): if change.target > query.after, change.author != reader { return true }
        }
        let changes = try changes(of: change.target)
        let kind = change.kind.tag
        // No press replaces another: a bot that was away must get them all.
        if changes[kind]?.seq != seq, change.press == nil { return true }
        guard kind != .delete else { return false }
        return try changes[.delete] != nil || expiry(of: change.target).map { $0 <= query.time } ?? false
    }

    func changes(of target: UInt64) throws -> Changes {
        let rows = try db.rows(Self.selectChanges, key, target)
        var found: Changes = [:]
        while let row = try rows.next() {
            try row.check(.messageChanges, of: partition)
            try Self.add(row, to: &found)
        }
        return found
    }

    /// - Parameter row: a checked row of `message_changes`.
    static func add(_ row: Row, to changes: inout Changes) throws {
        guard let kind = ChangeKind(rawValue: UInt8(clamping: try row.integer(2))) else { return }
        changes[kind] = (try row.bits(3), try row.buffer(4))
    }

    /// When the message expires, in microseconds since 1970. Nil if it never does or is already deleted.
    private func expiry(of seq: UInt64) throws -> Int64? {
        hasExpiring ? try db.row(.expiring, of: partition, key: key, seq)?.integer(3) : nil
    }

    /// An event by its seq, and when it was sent.
    func command(_ seq: UInt64) throws -> (SendCommand, Int64) {
        // Needs a separate statement, because the page's cursor is still open.
        let rows = try db.rows(Self.selectOne, LogPosition(partition, 0), key, seq)
        guard let row = try rows.next() else {
            throw try SeqSearch(db, partition, key).verdict(on: "seq \(seq) is not found")
        }
        try row.check(.messages, of: partition)
        let position = LogPosition(partition, try row.bits(2))
        return (try SendCommand(row, position: position, first: Self.logColumn), try row.integer(3))
    }

    /// Passing over this many rows costs about as much as one bisection.
    private static let rowsPerSearch: UInt64 = 1_024
    static let logColumn = CheckedTable.messages.columns.count + 1

    private static let selectExtras: String = """
        SELECT EXISTS (SELECT 1 FROM message_changes WHERE conversation = ?1),
        EXISTS (SELECT 1 FROM expiring WHERE conversation = ?1), \(StoredExtensions.presence), \(SeqSearch.boundsColumns)
        """
    private static let selectChanges: String = CheckedTable.messageChanges.select("conversation = ? AND target = ?")
    private static let selectOne: String = LogRow.selectMessages + " AND m.seq = ?3"
}

extension MessageQuery.Wanted {
    fileprivate var includesChanges: Bool { if case .messages = self { false } else { true } }
}
