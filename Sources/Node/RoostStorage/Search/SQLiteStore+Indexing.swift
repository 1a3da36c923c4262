import GRDB
import NIOCore
package import RoostChat
internal import RoostCore
internal import RoostModel
import Synchronization

/// Brings the search index up to date with the tables. The work of each step is limited by a budget in bytes of text.
extension SQLiteStore {
    package func indexMessages(maxBytes: Int) throws(StoreError) -> Int {
        try searchIndex.updating.withLock { _ throws(StoreError) in
            if searchIndex.backlog.withLock({ $0.awaitsSweep }) { try beginSweep() }
            return try index(maxBytes: maxBytes) { _ in searchIndex.backlog.withLock { $0.next() } }
        }
    }

    package func indexMessages(for query: SearchQuery, maxBytes: Int) throws(StoreError) {
        var conversations = query.readers.map { ConversationKey(partition: query.partition, id: $0.conversation) }[...]
        try searchIndex.updating.withLock { _ throws(StoreError) in
            _ = try index(maxBytes: maxBytes) { db in
                while let conversation = conversations.popFirst() {
                    guard let key = try keys.key(conversation, db) else { continue }
                    if searchIndex.backlog.withLock({ $0.take(key) }) { return key }
                }
                return nil
            }
        }
    }

    package func tidyIndex() throws(StoreError) -> Bool {
        try searchIndex.updating.withLock { _ throws(StoreError) in try searchIndex.tidy() }
    }

    package func dropSearchIndex() { searchIndex.drop() }

    private func beginSweep() throws(StoreError) {
        searchIndex.backlog.withLock { $0.beginSweep() }
        do throws(StoreError) {
            let stored = try read { try $0.firstInteger("SELECT max(key) FROM conversation_keys") ?? 0 }
            let last = max(stored, try searchIndex.lastKey())
            searchIndex.backlog.withLock { $0.sweep(through: last) }
        } catch {
            searchIndex.backlog.withLock { $0.addAll() }
            throw error
        }
    }

    private func index(maxBytes: Int, next: (Database) throws -> Int64?) throws(StoreError) -> Int {
        var step = IndexingStep(index: searchIndex, maxBytes: maxBytes)
        var visited: Set<Int64> = []
        var unfinished: [Int64] = []
        defer { searchIndex.backlog.withLock { $0.add(unfinished) } }
        do throws(StoreError) {
            try read { db in
                while step.bytes < maxBytes, let key = try next(db) {
                    // This step has already visited the conversation, and that update is not written yet. So the
                    // conversation must wait for the next step.
                    guard visited.insert(key).inserted else {
                        unfinished.append(key)
                        step.bytes += IndexingStep.visitBytes
                        continue
                    }
                    // The read transaction begins only after the key has left the backlog of changed conversations. So
                    // any commit that the transaction does not see puts the key back into the backlog.
                    if try !db.transaction({ try step.visit(key, db) }) { unfinished.append(key) }
                }
            }
            try searchIndex.write(step.updates)
        } catch {
            unfinished = visited.sorted()
            throw error
        }
        if let damage = step.damage { throw damage }
        return step.bytes
    }
}

/// One step of indexing. It works out how the index differs from the tables, one conversation at a time, and collects
/// the updates.
private struct IndexingStep {
    /// The bytes that are charged to the budget for examining a conversation.
    static let visitBytes = 256
    /// The bytes that are charged to the budget for replacing a message's words. That rewrites a row of the index, and
    /// perhaps the digest that summarises the words of the surrounding messages.
    private static let replacementBytes = 1_024
    private static let logColumn = CheckedTable.messages.columns.count + 1
    private static let selectEvents = LogRow.selectMessages + " AND m.seq > ?3 ORDER BY m.seq"

    let index: SearchIndex
    let maxBytes: Int
    var bytes = 0
    var updates: [ConversationIndex.Update] = []
    /// The last damage that this step has met. Damaged rows are skipped, because indexing would otherwise stop for good
    /// if no replica can repair them.
    var damage: StoreError?

    /// Collects the update for one conversation, and returns whether its index is up to date after this step.
    mutating func visit(_ key: Int64, _ db: Database) throws -> Bool {
        do {
            return try compare(key, db)
        } catch let error as StoreError where !error.isFull {
            damage = error
            return true
        }
    }

    private mutating func compare(_ key: Int64, _ db: Database) throws -> Bool {
        let place = try index.read(key) { try $0.place() }
        var update = ConversationIndex.Update(key: key, place: place)
        defer {
            bytes += Self.visitBytes
            if update.place != place || update.removes { updates.append(update) }
        }
        let stored = try Self.conversation(key, db)
        if let (partition, floor) = stored, try place.seq <= floor || Self.has(place, key, partition, db) {
            if floor > 0 { try remove(through: floor, &update) }
            return try add(after: max(place.seq, floor), above: floor, partition, &update, db)
        }
        guard place.seq > 0 else { return true }
        // The conversation has left this node, or its history was replaced, so its whole index is removed. No event has
        // the seq `maxSeq`, so later steps continue the removal whatever the tables hold by then.
        update.place.seq = ConversationIndex.maxSeq
        try remove(through: .max, &update)
        if update.floor == 0 {
            update.place = ConversationIndex.Place()
            update.floor = ConversationIndex.maxSeq
        }
        return false
    }

    /// Returns the conversation's partition and its *floor*, the seq up to which retention has removed its messages.
    /// Returns nil if the tables lack the conversation, or are still being filled.
    private static func conversation(_ key: Int64, _ db: Database) throws -> (PartitionID, floor: UInt64)? {
        let number = try db.firstInteger("SELECT partition FROM conversation_keys WHERE key = ?", key)
        guard let partition = number.map({ PartitionID(UInt16(clamping: $0)) }),
            try StateReader(db, partition).applied().index > 0
        else { return nil }
        return try db.row(.conversations, of: partition, key: key).map { (partition, try $0.bits(7)) }
    }

    private static func has(
        _ place: ConversationIndex.Place, _ key: Int64, _ partition: PartitionID, _ db: Database
    ) throws -> Bool {
        try db.row(.messages, of: partition, key: key, place.seq)?.integer(3) == place.sentAt
    }

    private mutating func remove(through last: UInt64, _ update: inout ConversationIndex.Update) throws {
        let room = max(1, maxBytes - bytes)
        let found = try index.read(update.key) { try $0.messages(through: last, maxBytes: room) }
        update.floor = found.through
        bytes += found.bytes
    }

    /// Adds the events after `seq` to the update, until the budget is used up. Returns whether the conversation's last
    /// event was reached.
    private mutating func add(
        after seq: UInt64, above floor: UInt64, _ partition: PartitionID, _ update: inout ConversationIndex.Update,
        _ db: Database
    ) throws -> Bool {
        let rows = try db.rows(Self.selectEvents, LogPosition(partition, 0), update.key, seq)
        while bytes < maxBytes {
            guard let row = try rows.next() else { return true }
            try row.check(.messages, of: partition)
            let seq = try row.bits(1)
            let target = try row.bits(6)
            update.place.sentAt = try row.integer(3)
            update.place.seq = seq
            bytes += WordList.entryBytes
            if target == 0 {
                let send = try send(row, partition)
                update.added.append(seq) { send?.writeWords(into: &$0) }
            } else if try target > floor && Self.replacesText(seq, of: target, update.key, db) {
                var words = ByteBuffer()
                try send(row, partition)?.writeWords(into: &words)
                update.replaced[target] = words
                bytes += Self.replacementBytes
            }
        }
        return false
    }

    /// Returns whether the event `seq` is the deletion or the latest edit of the message `target`.
    private static func replacesText(_ seq: UInt64, of target: UInt64, _ key: Int64, _ db: Database) throws -> Bool {
        let kind = try db.firstInteger(
            "SELECT kind FROM message_changes WHERE conversation = ? AND target = ? AND seq = ?", key, target, seq)
        return [ChangeKind.edit, .delete].contains { Int64($0.rawValue) == kind }
    }

    /// Returns the command that holds an event's text, or nil if the event is a deletion, or its text is erased or
    /// damaged.
    private mutating func send(_ row: Row, _ partition: PartitionID) throws -> SendCommand? {
        let position = LogPosition(partition, try row.bits(2))
        do throws(StoreError) {
            let send = try SendCommand(row, position: position, first: Self.logColumn)
            bytes += send.content.readableBytes
            return send.removedHash == nil && send.change?.kind != .delete ? send : nil
        } catch {
            damage = error
            return nil
        }
    }
}

extension SendCommand {
    fileprivate func writeWords(into buffer: inout ByteBuffer) {
        SearchLabels.write(of: self, into: &buffer)
        // Most contents are a JSON string without escapes. Such a string needs no decoding, because its quotation marks
        // merely separate words.
        let isWritten: Bool = content.withUnsafeReadableBytes { json in
            guard details == nil, json.first == UInt8(ascii: "\""), !json.contains(UInt8(ascii: "\\")) else {
                return false
            }
            SearchWords.write(utf8: json.assumingMemoryBound(to: UInt8.self), into: &buffer)
            return true
        }
        guard !isWritten else { return }
        for text in SearchPattern.texts(content, details) { SearchWords.write(text, into: &buffer) }
    }
}
