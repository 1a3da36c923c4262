import GRDB
import NIOCore
internal import RoostChat

/// Reads and writes one conversation's rows in the search index, `search.db`. Removed words are deleted in place, in
/// steps of a bounded size.
///
/// The table `texts` holds the messages' words, with many messages in each row, so indexing a message needs no SQL
/// statement of its own. A search scans those rows. In a long conversation they are divided into *blocks*. Each block
/// has a `WordDigest`, a compact summary of its words, by which a search skips the blocks that lack a wanted word.
struct ConversationIndex {
    /// How far a conversation is indexed.
    struct Place: Equatable {
        /// The seq of the last event that the index reflects. `sentAt` is that event's time, which reveals if the
        /// conversation's history was replaced and another event now has this seq.
        var seq: UInt64 = 0
        var sentAt: Int64 = 0
        /// The last seq of the last block. `looseBytes` is the size of the words after that seq, which are in no block
        /// yet.
        fileprivate var filed: UInt64 = 0
        fileprivate var looseBytes = 0
    }

    /// A change to one conversation's index. `floor`, `added` and `replaced` take effect in this order.
    struct Update {
        var key: Int64
        var place: Place
        /// Messages up to this seq are removed.
        var floor: UInt64 = 0
        /// The words of new messages, whose seqs are above all indexed seqs.
        var added = WordList()
        /// New words for messages that are already indexed, by seq. An empty buffer removes the message from the index.
        var replaced: [UInt64: ByteBuffer] = [:]

        var removes: Bool { floor > 0 || !replaced.isEmpty }
    }

    static let tables = """
        CREATE TABLE places (
            conversation INTEGER PRIMARY KEY, seq INTEGER NOT NULL, sent_at INTEGER NOT NULL, filed INTEGER NOT NULL,
            loose_bytes INTEGER NOT NULL);
        -- id: the conversation's key, then the last seq in the row. words: see WordList.
        CREATE TABLE texts (id INTEGER PRIMARY KEY, words BLOB NOT NULL);
        -- Of the messages above `after`, up to `last`. No row of `texts` is in two blocks.
        CREATE TABLE digests (
            conversation INTEGER NOT NULL, shard INTEGER NOT NULL, last INTEGER NOT NULL, after INTEGER NOT NULL,
            prints BLOB, PRIMARY KEY (conversation, shard, last)) WITHOUT ROWID;
        """

    private static let seqBits: Int64 = 36
    static let maxSeq: UInt64 = 1 << seqBits - 1
    /// The size of a row of `texts`, in bytes. The last row is extended until it reaches the lower bound. When many
    /// messages are written at once, a new row is begun at the upper bound.
    private static let rowBytes = 1_024...32_768
    private static let blockBytes = 256 << 10

    let db: Database
    let key: Int64

    private func id(_ seq: UInt64) -> Int64 { key << Self.seqBits | Int64(min(seq, Self.maxSeq)) }

    func place() throws -> Place {
        try db.rows("SELECT seq, sent_at, filed, loose_bytes FROM places WHERE conversation = ?", key).next().map {
            try Place(seq: $0.bits(0), sentAt: $0.integer(1), filed: $0.bits(2), looseBytes: Int($0.integer(3)))
        } ?? Place()
    }

    /// Measures the oldest indexed messages, up to the seq `last` or until their words reach about `maxBytes`. Returns
    /// the last seq and the size of those messages. `through` is 0 if there are none.
    func messages(through last: UInt64, maxBytes: Int) throws -> (through: UInt64, bytes: Int) {
        var found = (through: UInt64(0), bytes: 0)
        let rows = try rows(above: 0, through: .max)
        var hasMore = true
        while hasMore, found.bytes < maxBytes, let row = try rows.next() {
            row.forEachEntry {
                hasMore = $0.seq <= last
                if hasMore { found = ($0.seq, found.bytes + WordList.entryBytes + $0.words.count) }
            }
        }
        return found
    }

    private func rows(above seq: UInt64, through last: UInt64) throws -> RowCursor {
        try db.rows("SELECT id, words FROM texts WHERE id > ? AND id <= ? ORDER BY id", id(seq), id(last))
    }

    // MARK: Writing

    func write(_ update: Update) throws {
        var place = update.place
        var changed: Set<Block> = []
        if update.floor > 0 {
            try db.run("DELETE FROM texts WHERE id BETWEEN ? AND ?", id(0), id(update.floor))
            try rewriteRow(from: update.floor + 1, through: .max, without: update.floor, [])
            if let first = try block(of: 0), first.last <= update.floor { try dropBlocks(through: update.floor) }
            if let first = try block(of: update.floor) { changed.insert(first) }
        }
        try append(update.added, above: place.filed)
        place.looseBytes += update.added.size
        var replaced = update.replaced.sorted { $0.key < $1.key }.map { (seq: $0.key, words: $0.value) }[...]
        while let first = replaced.first {
            let block = try block(of: first.seq)
            if let block { changed.insert(block) }
            let done = try rewriteRow(from: first.seq, through: block?.last ?? .max, without: 0, replaced)
            replaced = replaced.drop { $0.seq <= done }
        }
        if place.looseBytes >= Self.blockBytes, place.seq < Self.maxSeq {
            changed.insert(Block(after: place.filed, last: place.seq))
            place.filed = place.seq
            place.looseBytes = 0
        }
        for block in changed.sorted(by: { $0.last < $1.last }) { try file(block) }
        try db.run(
            "INSERT OR REPLACE INTO places VALUES (?, ?, ?, ?, ?)", key, place.seq, place.sentAt, place.filed,
            place.looseBytes)
    }

    private func append(_ added: WordList, above filed: UInt64) throws {
        guard added.size > 0 else { return }
        var list = WordList()
        let last = try db.rows(
            "SELECT id, length(words) FROM texts WHERE id > ? AND id <= ? ORDER BY id DESC", id(filed), id(.max)
        ).next().map { try (seq: $0.bits(0) & Self.maxSeq, size: $0.integer(1)) }
        if let last, last.size < Self.rowBytes.lowerBound {
            try rows(above: last.seq - 1, through: last.seq).next()?.forEachEntry { list.append($0) }
            try db.run("DELETE FROM texts WHERE id = ?", id(last.seq))
        }
        try added.forEach {
            list.append($0)
            try store(&list, ifAbove: Self.rowBytes.upperBound)
        }
        try store(&list, ifAbove: 0)
    }

    /// Rewrites the row of `texts` in which `seq` belongs, or creates that row. Messages up to `floor` are dropped, and
    /// the words in `replaced` take effect. Returns the last seq that the row covers.
    @discardableResult
    private func rewriteRow(
        from seq: UInt64, through last: UInt64, without floor: UInt64,
        _ replaced: ArraySlice<(seq: UInt64, words: ByteBuffer)>
    ) throws -> UInt64 {
        let row = try rows(above: seq - 1, through: last).next().map { try ($0.bits(0) & Self.maxSeq, $0.buffer(1)) }
        let (end, former) = row ?? (last, ByteBuffer())
        if row != nil { try db.run("DELETE FROM texts WHERE id = ?", id(end)) }
        var list = WordList()
        var replaced = replaced
        /// Appends the replacements up to `seq` to the list, and returns whether `seq` itself was replaced.
        func takeReplaced(through seq: UInt64) throws -> Bool {
            var taken: UInt64?
            while let next = replaced.first, next.seq <= seq {
                list.append(next.seq) { $0.writeImmutableBuffer(next.words) }
                try store(&list, ifAbove: Self.rowBytes.upperBound)
                taken = replaced.removeFirst().seq
            }
            return taken == seq
        }
        try former.withUnsafeReadableBytes {
            try WordList.forEach(in: $0) { if try !takeReplaced(through: $0.seq), $0.seq > floor { list.append($0) } }
        }
        _ = try takeReplaced(through: end)
        try store(&list, ifAbove: 0)
        return end
    }

    private func store(_ list: inout WordList, ifAbove size: Int) throws {
        guard list.size > size else { return }
        try db.run("INSERT OR REPLACE INTO texts VALUES (?, ?)", id(list.lastSeq), list.bytes)
        list = WordList()
    }

    // MARK: Blocks

    private struct Block: Hashable {
        var after: UInt64
        var last: UInt64
    }

    /// Returns the first block that ends at `seq` or later, or nil if `seq` lies after the last block.
    private func block(of seq: UInt64) throws -> Block? {
        try db.rows(
            "SELECT after, last FROM digests WHERE conversation = ? AND shard = 0 AND last >= ? ORDER BY last", key, seq
        ).next().map { try Block(after: $0.bits(0), last: $0.bits(1)) }
    }

    private func dropBlocks(through last: UInt64) throws {
        for shard in 0..<WordDigest.shards {
            try db.run("DELETE FROM digests WHERE conversation = ? AND shard = ? AND last <= ?", key, shard, last)
        }
    }

    /// Computes the block's digest from scratch and stores it, so that it keeps no trace of removed words.
    private func file(_ block: Block) throws {
        var digest = WordDigest()
        let rows = try rows(above: block.after, through: block.last)
        while let row = try rows.next() { row.forEachEntry { digest.insert($0.words) } }
        for shard in 0..<WordDigest.shards {
            try db.run(
                "INSERT OR REPLACE INTO digests VALUES (?, ?, ?, ?, ?)", key, shard, block.last, block.after,
                digest.prints(of: shard))
        }
    }

    // MARK: Searching

    /// Returns the seqs of the messages that contain a form of each word, within `ranges` and up to `last`, highest
    /// first.
    /// - Parameter words: the words to find, with the rarest first.
    func seqs(_ words: [WordForms], in ranges: [SeqRange], through last: UInt64, limit: Int) throws -> [UInt64] {
        let patterns: [WordList.Pattern] = words.map(WordList.Pattern.init)
        let first = ranges.first?.after ?? .max
        let last = min(last, ranges.last?.through ?? .max, Self.maxSeq)
        var seqs: [UInt64] = []
        func search(_ block: Block) throws {
            let rows = try db.rows(
                "SELECT id, words FROM texts WHERE id > ? AND id <= ? ORDER BY id DESC", id(max(first, block.after)),
                id(block.last))
            while seqs.count < limit, let row = try rows.next() {
                let start = seqs.count
                row.forEachEntry { entry in
                    guard entry.seq <= last, entry.has(patterns), ranges.contains(where: { $0.contains(entry.seq) })
                    else { return }
                    seqs.append(entry.seq)
                }
                seqs[start...].reverse()
            }
        }
        let filed = try place().filed
        if filed < last { try search(Block(after: filed, last: .max)) }
        guard first < filed else { return Array(seqs.prefix(limit)) }
        let prints: [[WordDigest.Place]] = words.map { $0.beginnings.map(WordDigest.place) }
        let single: [WordDigest.Place] = prints.filter { $0.count == 1 }.map { $0[0] }
        // Of the words that have several forms, only the first is checked against the digests. Checking them all would
        // cost more than reading the block.
        let forms: [WordDigest.Place]? = prints.first { $0.count > 1 }
        let blocks = try db.rows(
            """
            SELECT after, last FROM digests WHERE conversation = ?1 AND shard = ?2 AND last > ?3 AND after < ?4
            AND (?5 IS NULL OR instr(prints, ?5)) ORDER BY last DESC
            """, key, single.first?.shard ?? 0, first, last, single.first?.print)
        while seqs.count < limit, let row = try blocks.next() {
            let block = try Block(after: row.bits(0), last: row.bits(1))
            guard try single.dropFirst().allSatisfy({ try has($0, block) }) else { continue }
            if try forms?.contains(where: { try has($0, block) }) ?? true { try search(block) }
        }
        return Array(seqs.prefix(limit))
    }

    /// Returns a filter of all words of a short conversation. A long one has digests instead.
    func filter() throws -> WordFilter {
        let place = try place()
        guard place.filed == 0 else { return .everything }
        var filter = WordFilter(forBytes: place.looseBytes)
        let rows = try rows(above: 0, through: .max)
        while let row = try rows.next() { row.forEachEntry { filter.insert($0.words) } }
        return filter
    }

    private func has(_ place: WordDigest.Place, _ block: Block) throws -> Bool {
        try db.firstInteger(
            "SELECT instr(prints, ?) FROM digests WHERE conversation = ? AND shard = ? AND last = ?", place.print, key,
            place.shard, block.last) ?? 0 > 0
    }
}

extension Row {
    /// Calls `body` for each message in this row of the table `texts`.
    fileprivate func forEachEntry(_ body: (WordList.Entry) -> Void) {
        if case .blob(let stored) = self[1] { WordList.forEach(in: stored, body) }
    }
}
