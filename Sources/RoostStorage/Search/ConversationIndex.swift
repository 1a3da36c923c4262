import GRDB
import NIOCore
internal import RoostChat

/// One conversation's rows in `search.db`. Whatever is removed is deleted in place, at a cost that depends only on its
/// own words.
///
/// `texts` has the words of each message. The newest are *loose*: a search reads them all. When there are enough, they
/// are *filed* in `postings` together, because that writes pages all over their block.
struct ConversationIndex {
    /// How far a conversation is indexed.
    struct Place: Equatable {
        /// The last event that the index reflects. Its time tells it from an event of another history.
        var seq: UInt64 = 0
        var sentAt: Int64 = 0
        /// Messages up to this seq are in `postings`.
        fileprivate var filed: UInt64 = 0
        fileprivate var looseBytes = 0
    }

    struct Update {
        var key: Int64
        var place: Place
        /// Messages and their words, as `SearchWords.joined` gives them. No words remove the message.
        var texts: [(seq: UInt64, words: ByteBuffer)] = []
    }

    static let tables = """
        CREATE TABLE places (
            conversation INTEGER PRIMARY KEY, seq INTEGER NOT NULL, sent_at INTEGER NOT NULL, filed INTEGER NOT NULL,
            loose_bytes INTEGER NOT NULL);
        -- id: the conversation's key, then the seq.
        CREATE TABLE texts (id INTEGER PRIMARY KEY, words BLOB NOT NULL);
        \(Postings.table)
        """

    private static let seqBits: Int64 = 36
    static let maxSeq: UInt64 = 1 << seqBits - 1
    private static let maxLooseBytes = 16 << 10
    /// A row costs as much as this many bytes of words.
    static let rowBytes = 16

    let db: Database
    let key: Int64

    private func id(_ seq: UInt64) -> Int64 { key << Self.seqBits | Int64(min(seq, Self.maxSeq)) }

    func place() throws -> Place {
        try db.rows("SELECT seq, sent_at, filed, loose_bytes FROM places WHERE conversation = ?", key).next().map {
            try Place(seq: $0.bits(0), sentAt: $0.integer(1), filed: $0.bits(2), looseBytes: Int($0.integer(3)))
        } ?? Place()
    }

    /// The first messages up to `last`, with about `maxBytes` of words.
    func messages(through last: UInt64, maxBytes: Int) throws -> (seqs: [UInt64], bytes: Int) {
        let rows = try db.rows("SELECT id, length(words) FROM texts WHERE id BETWEEN ? AND ?", id(0), id(last))
        var (seqs, bytes) = ([UInt64](), 0)
        while bytes < maxBytes, let row = try rows.next() {
            seqs.append(try row.bits(0) & Self.maxSeq)
            bytes += Self.rowBytes + Int(try row.integer(1))
        }
        return (seqs, bytes)
    }

    /// Returns whether any words were removed.
    func write(_ update: Update) throws -> Bool {
        let known = try place().seq
        var place = update.place
        var (removed, added) = (Postings(db, key), Postings(db, key))
        var hasRemoved = false
        var insert = try BoundStatement(db, "INSERT OR REPLACE INTO texts VALUES (?, ?)")
        for (seq, words) in update.texts {
            if seq <= known, let former = try take(seq) {
                hasRemoved = true
                if seq <= place.filed { removed.append(former, of: seq) }
            }
            guard words.readableBytes > 0 else { continue }
            insert.reset()
            try insert.bind(id(seq))
            try insert.bind(words)
            try insert.run()
            if seq <= place.filed {
                added.append(words, of: seq)
            } else {
                place.looseBytes += Self.rowBytes + words.readableBytes
            }
        }
        if place.looseBytes >= Self.maxLooseBytes {
            let rows = try db.rows("SELECT id, words FROM texts WHERE id > ? AND id <= ?", id(place.filed), id(.max))
            while let row = try rows.next() { added.append(try row.buffer(1), of: try row.bits(0) & Self.maxSeq) }
            (place.filed, place.looseBytes) = (place.seq, 0)
        }
        try removed.delete()
        try added.insert()
        try db.run(
            "INSERT OR REPLACE INTO places VALUES (?, ?, ?, ?, ?)", key, place.seq, place.sentAt, place.filed,
            place.looseBytes)
        return hasRemoved
    }

    /// Deletes a message's row, and returns its words.
    private func take(_ seq: UInt64) throws -> ByteBuffer? {
        let words = try db.rows("SELECT words FROM texts WHERE id = ?", id(seq)).next()?.buffer(0)
        if words != nil { try db.run("DELETE FROM texts WHERE id = ?", id(seq)) }
        return words
    }

    /// Seqs of messages that have words with all these beginnings, within `ranges` and up to `last`, highest first.
    func seqs(_ beginnings: Set<String>, in ranges: [SeqRange], through last: UInt64, limit: Int) throws -> [UInt64] {
        let filed = try place().filed
        // The longest is likely the rarest.
        let beginnings = beginnings.sorted { ($1.utf8.count, $0) < ($0.utf8.count, $1) }
        var seqs: [UInt64] = []
        for range in ranges.reversed() where seqs.count < limit {
            let through = min(range.through ?? last, last)
            seqs += try loose(beginnings, after: max(range.after, filed), through: through, limit: limit - seqs.count)
            guard range.after < min(through, filed) else { continue }
            seqs += try Postings(db, key).seqs(
                beginnings, in: range.after + 1...min(through, filed), limit: limit - seqs.count)
        }
        return seqs
    }

    private func loose(_ beginnings: [String], after: UInt64, through: UInt64, limit: Int) throws -> [UInt64] {
        guard after < through else { return [] }
        let conditions = String(repeating: " AND instr(words, ?)", count: beginnings.count)
        let rows = try db.rows(
            "SELECT id FROM texts WHERE id > ? AND id <= ?\(conditions) ORDER BY id DESC", id(after), id(through),
            beginnings.map { Cell.blob(ByteBuffer(string: " " + $0)) })
        var seqs: [UInt64] = []
        while seqs.count < limit, let row = try rows.next() { seqs.append(try row.bits(0) & Self.maxSeq) }
        return seqs
    }
}
