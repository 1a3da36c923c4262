import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Reads pages of a thread, and pages of the *main line*, which is the conversation without the replies that appear
/// only in threads.
extension MessageReader {
    /// How many events are scanned in a row. If the page is not full by then, a binary search finds the next message of
    /// the main line.
    private static let eventsPerScan: UInt64 = 1_024

    func page(_ query: MessageQuery, ofThread root: UInt64) throws -> MessagePage {
        var page = MessagePage()
        var bytes = 0
        try read(query, query.after + 1, query.before - 1, &bytes, into: &page, kind: .thread, root: root)
        return page
    }

    /// Returns a page of the main line. The cost does not grow with the length of the runs of replies that are skipped.
    func mainLine(_ query: MessageQuery, _ replies: ReplyRows) throws -> MessagePage {
        var page = MessagePage()
        var bytes = 0
        let search = SeqSearch(db, partition, key)
        guard let stored = try bounds() else { return page }
        let start = max(query.after &+ 1, stored.lowerBound)
        var low = start
        var high = min(query.before - 1, stored.upperBound)
        /// Returns a number that rises by one with each message of the main line up to `seq`.
        func rank(_ seq: UInt64) throws -> UInt64 {
            try search.row(seq).number &- replies.asides(in: start...seq)
        }
        /// Returns the first seq from `low` on that has at least this rank, or `high + 1` if there is none.
        func first(ranked wanted: UInt64) throws -> UInt64 {
            var below = low
            var above = high + 1
            while below < above {
                let middle: UInt64 = below + (above - below) / 2
                if try rank(middle) >= wanted { above = middle } else { below = middle + 1 }
            }
            return below
        }
        while low <= high {
            let span = min(high - low, Self.eventsPerScan)
            let from = query.descending ? high - span : low
            let through = query.descending ? high : low + span
            try read(query, from, through, &bytes, into: &page, kind: .mainLine)
            guard page.isWhole, span < high - low else { break }
            if query.descending {
                high = from - 1
                high = min(high, try first(ranked: rank(high)))
            } else {
                low = through + 1
                low = try first(ranked: rank(through) &+ 1)
            }
        }
        return page
    }

    /// Returns the newest message in the query's range that is in the main line, or in a thread that the reader
    /// follows. Only the newest `ReplyRows.maxCounted` replies are examined.
    func lastConcerning(_ query: MessageQuery) throws -> Message? {
        let sql = """
            SELECT seq FROM (
                SELECT seq, root FROM thread_replies WHERE conversation = ?1 AND seq > ?3 AND seq < ?4
                ORDER BY seq DESC LIMIT ?5) r
            WHERE EXISTS (SELECT 1 FROM thread_follows WHERE conversation = ?1 AND user = ?2 AND root = r.root AND is_following)
            """
        // If the reader follows the thread of the newest reply, nothing before that reply matters. This spares each
        // follower of a long thread the search for the main line, and the count of the thread's replies.
        if let newest = try db.firstInteger(sql, key, query.wanted.reader, query.after, query.before, 1) {
            var rest = query
            rest.after = UInt64(clamping: newest - 1)
            if let message = try page(rest).messages.first?.message { return message }
        }
        let main: Message? = try mainLine(query, ReplyRows(db: db, partition: partition, key: key)).messages.first?
            .message
        let seqs = try db.rows(
            sql, key, query.wanted.reader, main?.seq ?? query.after, query.before, ReplyRows.maxCounted)
        var found = MessagePage()
        var bytes = 0
        while found.messages.isEmpty, let seq = try seqs.next()?.bits(0) {
            try read(query, seq, seq, &bytes, into: &found)
        }
        return found.messages.first?.message ?? main
    }
}
