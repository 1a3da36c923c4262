import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension SQLiteStore {
    /// Keeps a batch of ordinary messages below the 100 kB that many web frameworks accept by default.
    private static let eventPageBytes = 48 << 10

    package func events(
        partition: PartitionID, after: UInt64, through: UInt64, limit: Int, at time: Int64
    ) throws(StoreError) -> EventPage {
        guard after < through else { return EventPage(through: after) }
        var page = try readSnapshot { try events(in: after + 1...through, of: partition, limit: limit, time, $0) }
        page.events.sort { $0.index < $1.index }
        // Edits can make messages much larger than their entries.
        var bytes = 0
        for event in page.events {
            if bytes > Self.eventPageBytes {
                page.cut(before: event.index)
                break
            }
            bytes += event.message?.payloadBytes ?? 0
        }
        return page
    }

    /// Unsorted.
    private func events(
        in indexes: ClosedRange<UInt64>, of partition: PartitionID, limit: Int, _ time: Int64, _ db: Database
    ) throws -> EventPage {
        let after = indexes.lowerBound - 1
        let base = try db.base(of: partition)
        guard try db.hasState(of: partition, at: base) else { return EventPage(through: after) }
        let (entries, areAll) = try LogRow.entries(
            indexes, of: partition, base: base.index, limit: limit, maxBytes: Self.eventPageBytes, db)
        let passed = areAll ? min(base.index, indexes.upperBound) : 0
        var page = EventPage(through: max(entries.last?.index ?? after, passed))
        var firstEntries: [ConversationID: (index: UInt64, stamp: Int64)] = [:]
        for entry in entries where entry.kind == .command {
            guard let stamped = entry.stamped else { continue }
            if let kind = stamped.command.eventWithoutSeq {
                page.events.append(LogEvent(index: entry.index, time: stamped.stamp, kind: kind))
            }
            if let conversation = stamped.command.extendedConversation, firstEntries[conversation] == nil {
                firstEntries[conversation] = (entry.index, stamped.stamp)
            }
        }
        for (id, first) in firstEntries.sorted(by: { $0.key < $1.key }) {
            let conversation = ConversationKey(partition: partition, id: id)
            guard let key = try keys.key(conversation, db) else { continue }
            let search = SeqSearch(db, partition, key)
            // Read through the tables, which know what was accepted and what has become of it since.
            var query = MessageQuery(
                partition: partition, conversation: id, wanted: .everything, at: time,
                after: try search.last { $0.index <= after }, before: try search.last { $0.index <= page.through } + 1,
                limit: .max, maxBytes: .max)
            query.maxRevision = .max
            let found = try MessageReader(db, partition, id, key).page(query)
            if try found.isBehind || Self.followsForgotten(query, key, first: first.index, base: base.index, db) {
                page.events.append(LogEvent(index: first.index, time: first.stamp, kind: .removed(id)))
            }
            page.events += found.messages.map {
                LogEvent(index: $0.index, time: $0.message.sentAt, kind: .message($0.message))
            }
        }
        return page
    }

    /// Whether a page, in which the conversation's first entry is `first`, may have had messages whose ids are forgotten.
    private static func followsForgotten(
        _ query: MessageQuery, _ key: Int64, first: UInt64, base: UInt64, _ db: Database
    ) throws -> Bool {
        let search = SeqSearch(db, query.partition, key)
        let idFloor = try db.row(.conversations, of: query.partition, key: key)?.bits(8) ?? 0
        guard idFloor > 0, let oldest = try search.bounds()?.lowerBound, query.after < oldest else { return false }
        if try oldest <= idFloor || first < search.row(oldest).index { return true }
        // Version 1.0 kept no row of the last forgotten message, so nothing says whether the feed had read it.
        return first <= base
    }

    package func lastSeq(
        partition: PartitionID, conversation: ConversationID, throughIndex index: UInt64
    ) throws(StoreError) -> UInt64 {
        try readSnapshot { db in
            guard let key = try keys.key(ConversationKey(partition: partition, id: conversation), db) else { return 0 }
            return try SeqSearch(db, partition, key).last { $0.index <= index }
        }
    }
}
