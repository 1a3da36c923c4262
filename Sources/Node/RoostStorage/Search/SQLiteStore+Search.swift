import GRDB
import NIOCore
package import RoostChat
internal import RoostCore
package import RoostModel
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
        let pattern = SearchPattern(query.text, asWritten: true)
        let words = query.indexedWords(of: pattern)
        guard !words.isEmpty || query.filter != nil, query.limit > 0 else { return SearchPage() }
        return try readSnapshot { db in
            let (found, reached) = try candidates(for: query, with: words, db)
            var page = SearchPage(reached: reached)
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

    /// Returns the messages that the index has for the words, and the time back to which they are complete.
    private func candidates(for query: SearchQuery, with words: [WordForms], _ db: Database) throws
        -> (found: [Found], reached: Int64?)
    {
        var found: [Found] = []
        var reached: Int64?
        // A few more are kept than the page needs, because some may turn out not to match.
        let wanted = query.limit + query.limit / 4 + 1
        var newestTimes: [Int64] = []
        for reader in query.readers where reader.activeAt >= reached ?? .min {
            let ranges = reader.history
            let conversation = ConversationKey(partition: query.partition, id: reader.conversation)
            guard let key = try keys.key(conversation, db) else { continue }
            let search = SeqSearch(db, query.partition, key)
            let last = query.before == .max ? .max : try search.last { $0.sentAt < query.before }
            let (seqs, indexed) = try searchIndex.read(key) {
                try ($0.seqs(words, in: ranges, through: last, limit: query.limit), $0.place().seq)
            }
            // If the tail could not be indexed first, any of its messages may match. It is indexed soon.
            let stored = try indexed < min(last, ranges.last?.through ?? .max) ? search.bounds() : nil
            let tail = stored?.suffix(Int(SearchBacklog.batch)).filter { indexed < $0 && $0 <= last } ?? []
            if !tail.isEmpty { searchIndex.backlog.withLock { $0.add([key]) } }
            for seq in tail {
                let sentAt = try search.row(seq).sentAt
                found.append(Found(reader: reader, key: key, seq: seq, sentAt: sentAt, isIndexed: false))
            }
            for (number, seq) in seqs.enumerated() {
                let sentAt = try search.row(seq).sentAt
                guard sentAt >= reached ?? .min else { break }
                found.append(Found(reader: reader, key: key, seq: seq, sentAt: sentAt, isIndexed: true))
                newestTimes.insert(sentAt, at: newestTimes.lowerBound { $0 > sentAt })
                // The conversation may have more matches than the index was asked for.
                if number + 1 == query.limit, sentAt > query.filter?.after ?? 0 { reached = sentAt }
            }
            if newestTimes.count > wanted, newestTimes[wanted - 1] > query.filter?.after ?? 0 {
                newestTimes.removeLast(newestTimes.count - wanted)
                reached = max(reached ?? 0, newestTimes[wanted - 1])
            }
        }
        return (found, reached)
    }

    package func openGroups(mayMatch query: SearchQuery) throws(StoreError) -> [ConversationID] {
        let hashes = query.indexedWords(of: SearchPattern(query.text, asWritten: true)).map {
            $0.beginnings.map(WordDigest.hash)
        }
        let groups: [(id: ConversationID, key: Int64)] = try readSnapshot { db in
            let rows = try db.rows(
                "SELECT id, key FROM listings CROSS JOIN conversation_keys USING (partition, id) WHERE partition = ?",
                query.partition)
            var groups: [(id: ConversationID, key: Int64)] = []
            while let row = try rows.next() { try groups.append((ConversationID(row.uuid(0)), row.integer(1))) }
            return groups
        }
        // While the index is being updated, a conversation may be neither in the backlog nor indexed.
        return searchIndex.updating.withLock { _ in
            groups.filter { group in
                searchIndex.backlog.withLock { $0.contains(group.key) }
                    || (try? searchIndex.filter(of: group.key))?.mayContain(hashes) != false
            }
            .map(\.id)
        }
    }
}

extension SearchQuery {
    /// Returns what to look up in the index. For each element, a matching message has one of its forms.
    fileprivate func indexedWords(of pattern: SearchPattern) -> [WordForms] {
        pattern.beginnings + (filter?.labels ?? [])
    }
}
