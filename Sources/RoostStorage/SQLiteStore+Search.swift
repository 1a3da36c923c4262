import GRDB
import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel
import Synchronization

extension SQLiteStore {
    /// Limit on the contents that are read for a page, whether they match or not. A page always fits one message.
    private static let pageBytes = 256 << 10

    private struct Found {
        var conversation: ConversationID
        var key: Int64
        var seq: UInt64
        var sentAt: Int64
        var changesEnd: UInt64
    }

    package func search(_ query: SearchQuery) throws(StoreError) -> SearchPage {
        let pattern = SearchPattern(query.text)
        let words = pattern.beginnings
        guard !words.isEmpty, query.limit > 0 else { return SearchPage() }
        return try readSnapshot { db in
            var (found, page) = ([Found](), SearchPage())
            for (conversation, ranges) in query.places {
                guard let key = try keys.key(ConversationKey(partition: query.partition, id: conversation), db) else {
                    continue
                }
                let search = SeqSearch(db, query.partition, key)
                let last = query.before == .max ? .max : try search.last { $0.sentAt < query.before }
                let seqs = try searchIndex.seqs(
                    words, in: key, query.partition, ranges, through: last, limit: query.limit)
                for seq in seqs {
                    let sentAt = try search.row(seq).sentAt
                    found.append(
                        Found(
                            conversation: conversation, key: key, seq: seq, sentAt: sentAt,
                            changesEnd: ranges.last?.through ?? .max))
                }
                // There may be more.
                if seqs.count == query.limit, let last = found.last {
                    page.reached = max(page.reached ?? 0, last.sentAt)
                }
            }
            var bytes = 0
            for item in found.sorted(by: { $0.sentAt > $1.sentAt }) where item.sentAt >= page.reached ?? 0 {
                let message = try MessageReader(db, query.partition, item.conversation, item.key).page(
                    MessageQuery(
                        partition: query.partition, conversation: item.conversation, wanted: .messages(for: query.user),
                        at: query.time, after: item.seq - 1, before: item.seq + 1, limit: 1, maxBytes: .max,
                        changesEnd: item.changesEnd)
                ).messages.first?.message
                guard let message else { continue }
                // The index knows no order of words, and may not know yet that the message was changed.
                if pattern.matches(SearchPattern.texts(message.content, message.details)) {
                    page.messages.append(message)
                }
                bytes += message.payloadBytes
                if page.messages.count == query.limit || bytes > Self.pageBytes {
                    page.reached = item.sentAt
                    break
                }
            }
            return page
        }
    }

    package func indexMessages(of partition: PartitionID, maxBytes: Int) throws(StoreError) -> Int {
        try searchIndex.updating.withLock { _ throws(StoreError) in try indexNext(of: partition, maxBytes: maxBytes) }
    }

    private func indexNext(of partition: PartitionID, maxBytes: Int) throws(StoreError) -> Int {
        let (store, applied) = try readSnapshot { db in
            (
                try db.firstInteger("SELECT store FROM facts") ?? 0,
                try StateReader(db, partition).applied().index
            )
        }
        let indexed = try searchIndex.lastIndexed(partition, applied: applied, of: store)
        let bytes = try index(.new, after: indexed, through: applied, partition, of: store, maxBytes: maxBytes)
        guard bytes < maxBytes, let stale = try searchIndex.staleEntries(partition) else { return bytes }
        return try bytes
            + index(
                .stale, after: stale.after, through: stale.through, partition, of: store, maxBytes: maxBytes - bytes)
    }

    private func index(
        _ pass: SearchIndex.Pass, after indexed: UInt64, through end: UInt64, _ partition: PartitionID, of store: Int64,
        maxBytes: Int
    ) throws(StoreError) -> Int {
        guard indexed < end else { return 0 }
        let entries: [RaftEntry]
        do throws(StoreError) {
            entries = try self.entries(partition: partition, from: indexed + 1, through: end, maxBytes: maxBytes)
        } catch {
            // Skip the entry: if no replica can repair it, indexing would stop here permanently.
            if case .damagedEntry(let damage) = error {
                try searchIndex.write([], partition, pass, through: damage.index, of: store)
            }
            throw error
        }
        guard let last = entries.last else { return 0 }
        let changes = try readSnapshot { db in
            var seqs = EntrySeqs(db: db, partition: partition, indexes: indexed + 1...last.index)
            return try entries.flatMap { try self.changes(by: $0, partition, &seqs, db) }
        }
        try searchIndex.write(changes, partition, pass, through: last.index, of: store)
        return entries.reduce(0) { $0 + $1.payload.readableBytes + 1 }
    }

    package func dropSearchIndex() { searchIndex.drop() }

    private func changes(
        by entry: RaftEntry, _ partition: PartitionID, _ seqs: inout EntrySeqs, _ db: Database
    ) throws -> [SearchIndex.Change] {
        guard let command = entry.stamped?.command else { return [] }
        if let command = command.as(RaiseFloorsCommand.self) {
            return try command.raises.compactMap { raise in
                try keys.key(ConversationKey(partition: partition, id: raise.conversation), db).map {
                    SearchIndex.change(0...raise.seq, in: $0)
                }
            }
        }
        // A stripped entry is replaced or removed by a later one.
        guard let send = command.sending, send.removedHash == nil,
            let key = try keys.key(ConversationKey(partition: partition, id: send.conversation), db),
            let seq = try seqs.seq(at: entry.index, in: key)
        else { return [] }
        let target = send.change?.target ?? seq
        switch send.change?.kind {
        case nil, .edit:
            let text = SearchPattern.texts(send.content, send.details).joined(separator: " ")
            return [SearchIndex.change(target...target, in: key, text: text)]
        case .delete: return [SearchIndex.change(target...target, in: key)]
        default: return []
        }
    }
}

/// Finds the seqs of a range of log entries, reading each conversation's rows once.
private struct EntrySeqs {
    let db: Database
    let partition: PartitionID
    let indexes: ClosedRange<UInt64>
    var loaded: Set<Int64> = []
    var seqs: [UInt64: UInt64] = [:]

    /// Nil if the entry was refused, or is a copy.
    mutating func seq(at index: UInt64, in key: Int64) throws -> UInt64? {
        if loaded.insert(key).inserted { try load(key) }
        return seqs[index]
    }

    private mutating func load(_ key: Int64) throws {
        let newest = try db.firstInteger("SELECT idx FROM messages WHERE conversation = ? ORDER BY seq DESC", key) ?? 0
        let end = indexes.upperBound
        let last = newest <= end ? UInt64(Int64.max) : try SeqSearch(db, partition, key).last { $0.index <= end }
        let rows = try db.rows(
            "SELECT idx, seq FROM messages WHERE conversation = ? AND seq <= ? AND target != seq ORDER BY seq DESC",
            key, last)
        while let row = try rows.next(), try row.bits(0) >= indexes.lowerBound {
            seqs[try row.bits(0)] = try row.bits(1)
        }
    }
}
