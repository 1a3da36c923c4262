import GRDB
import NIOCore
package import RoostChat
internal import RoostCore
internal import RoostModel
import Synchronization

extension SQLiteStore {
    /// Limit on the contents that are read for a page, whether they match or not. A page always fits one message.
    private static let pageBytes = 256 << 10
    /// The same for messages that are read only because they are not indexed yet, and do not match.
    private static let tailBytes: Int = 1 << 20

    private struct Found {
        var reader: ConversationReader
        var key: Int64
        var seq: UInt64
        var sentAt: Int64
        var isIndexed: Bool
    }

    package func search(_ query: SearchQuery) throws(StoreError) -> SearchPage {
        let pattern = SearchPattern(query.text)
        let words = pattern.beginnings + (query.filter?.labels ?? [])
        guard !words.isEmpty || query.filter != nil, query.limit > 0 else { return SearchPage() }
        return try readSnapshot { db in
            var (found, page) = ([Found](), SearchPage())
            for reader in query.readers {
                let (conversation, ranges) = (reader.conversation, reader.history)
                guard let key = try keys.key(ConversationKey(partition: query.partition, id: conversation), db) else {
                    continue
                }
                let search = SeqSearch(db, query.partition, key)
                let last = query.before == .max ? .max : try search.last { $0.sentAt < query.before }
                let (seqs, indexed) = try searchIndex.read(key) {
                    try ($0.seqs(words, in: ranges, through: last, limit: query.limit), $0.place().seq)
                }
                // If the tail could not be indexed first, any of its messages may match. It is indexed soon.
                let stored = try indexed < min(last, ranges.last?.through ?? .max) ? search.bounds() : nil
                let tail = stored?.suffix(Int(SearchBacklog.batch)).filter { indexed < $0 && $0 <= last } ?? []
                if !tail.isEmpty { searchIndex.backlog.withLock { $0.add([key]) } }
                for seq in tail + seqs {
                    let sentAt = try search.row(seq).sentAt
                    found.append(Found(reader: reader, key: key, seq: seq, sentAt: sentAt, isIndexed: seq <= indexed))
                }
                // There may be more.
                if seqs.count == query.limit, let last = found.last, last.sentAt > query.filter?.after ?? 0 {
                    page.reached = max(page.reached ?? 0, last.sentAt)
                }
            }
            var (bytes, passed): (Int, Int) = (0, 0)
            for item in found.sorted(by: { $0.sentAt > $1.sentAt })
            where item.sentAt >= page.reached ?? query.filter?.after ?? 0 {
                let reader = try MessageReader(db, query.partition, item.reader.conversation, item.key)
                guard let single = item.reader.message(item.seq),
                    let message = try reader.page(single).messages.first?.message
                else { continue }
                // The index knows no order of words, and may not know yet that the message was changed.
                let matches: Bool =
                    query.filter?.passes(message) != false
                    && pattern.matches(SearchPattern.texts(message.content, message.details))
                if matches { page.messages.append(message) }
                if matches || item.isIndexed { bytes += message.payloadBytes } else { passed += message.payloadBytes }
                if page.messages.count == query.limit || bytes > Self.pageBytes || passed > Self.tailBytes {
                    page.reached = item.sentAt
                    break
                }
            }
            return page
        }
    }
}
