import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension SQLiteStore {
    /// Keeps a batch of ordinary messages below the 100 kB that many web frameworks accept by default.
    private static let eventPageBytes = 48 << 10

    package func events(
        partition: PartitionID, after: UInt64, through: UInt64, at time: Int64
    ) throws(StoreError) -> EventPage {
        let entries = try entries(
            partition: partition, from: after + 1, through: through, maxBytes: Self.eventPageBytes)
        var page = EventPage(through: entries.last?.index ?? after)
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
        let last = page.through
        page.events += try readSnapshot { db in
            try firstEntries.sorted { $0.key < $1.key }.flatMap { id, first in
                try events(of: ConversationKey(partition: partition, id: id), from: first, through: last, time, db)
            }
        }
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

    /// Read through the tables, which know what was accepted and what has become of it since.
    private func events(
        of conversation: ConversationKey, from first: (index: UInt64, stamp: Int64), through last: UInt64,
        _ time: Int64, _ db: Database
    ) throws -> [LogEvent] {
        guard let key = try keys.key(conversation, db) else { return [] }
        let search = SeqSearch(db, conversation.partition, key)
        guard let oldest = try search.bounds()?.lowerBound else { return [] }
        let query = MessageQuery(
            partition: conversation.partition, conversation: conversation.id, wanted: .everything, at: time,
            after: try search.last { $0.index < first.index }, before: try search.last { $0.index <= last } + 1,
            limit: .max, maxBytes: .max)
        let page = try MessageReader(db, conversation.partition, conversation.id, key).page(query)
        let events = page.messages.map {
            LogEvent(index: $0.index, time: $0.message.sentAt, kind: .message($0.message))
        }
        let rowsAreGone = try oldest > 1 && search.row(oldest).index > first.index
        guard page.isBehind || rowsAreGone else { return events }
        return [LogEvent(index: first.index, time: first.stamp, kind: .removed(conversation.id))] + events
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
