import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// One conversation's rows in `message_ids`, which map the hash of a message id to its seq.
///
/// Ids are random, so a B-tree with a row per id would change a page per message once a conversation is long. This is a
/// small log-structured merge tree instead. A *run* covers consecutive seqs, and is split by hash into rows of about 64
/// ids. New ids go into a run of one row. Eight runs are merged into one of the next level, up to 32,768 seqs.
///
/// Writes leave a damaged row as it is, so that the next lookup that needs it finds the damage.
struct MessageIDIndex {
    /// Stored in eight bytes: the hash, and in its low 16 bits the distance from the end of the run.
    struct Item {
        var hash: UInt64
        var seq: UInt64
    }

    private struct Level {
        /// Rows per run. Their buckets are `width ..< 2 * width`, so levels do not overlap.
        let width: UInt64
        var span: UInt64 { width * 64 }
        func bucket(_ hash: UInt64) -> UInt64 { width + (hash >> 16) & (width - 1) }
        /// The last seq of the run that covers `seq`.
        func end(_ seq: UInt64) -> UInt64 { ((seq &- 1) | (span - 1)) &+ 1 }
    }

    private static let levels = [1, 8, 64, 512].map { Level(width: $0) }

    let db: Database
    let partition: PartitionID
    let key: Int64

    /// The seqs that may have this id, ascending. Some may have been removed by retention.
    func seqs(of id: MessageID) throws -> [UInt64] {
        let hash = id.storedHash
        var statement = try BoundStatement(db, Self.selectBuckets)
        statement.reset()
        try statement.bind(key)
        for level in Self.levels { try statement.bind(bits: level.bucket(hash)) }
        var seqs: [UInt64] = []
        try read(statement.rows()) { if $0.hash == hash { seqs.append($0.seq) } }
        return seqs.sorted()
    }

    func count() throws -> Int {
        Int(try db.firstInteger("SELECT sum(length(ids)) / 8 FROM message_ids WHERE conversation = ?", key) ?? 0)
    }

    func filter() throws -> BloomFilter {
        var filter = BloomFilter(capacity: try count())
        try read(db.rows(Self.select, key)) { filter.insert($0.hash) }
        return filter
    }

    /// Whether `merge` is due after this seq.
    static func endsRun(_ seq: UInt64) -> Bool { seq.isMultiple(of: levels[1].span) }

    func add(_ items: [Item]) throws { try add(items, to: Self.levels[0]) }

    /// Merges the runs that `seq` completes. It depends on seqs alone, so all replicas have the same rows.
    func merge(through seq: UInt64) throws {
        guard let level = Self.levels.last(where: { seq.isMultiple(of: $0.span) }) else { return }
        var items: [Item] = []
        do {
            try read(db.rows(Self.selectBelow, key, level.width)) { items.append($0) }
        } catch StoreError.damagedState { return }
        try db.run("DELETE FROM message_ids WHERE conversation = ? AND bucket < ?", key, level.width)
        try add(items, to: level)
    }

    /// Deletes the runs that end within these seqs. It also trims the run that goes on: a long one only after every 64 seqs.
    func forget(after: UInt64, through: UInt64) throws {
        guard let level = Self.levels.last(where: { $0.end(after + 1) <= through }) else {
            return try trim(Self.levels[0], through: through)
        }
        try db.run(
            "DELETE FROM message_ids WHERE conversation = ? AND bucket < ? AND last_seq <= ?", key, level.width * 2,
            through)
        for level in Self.levels { try trim(level, through: through) }
    }

    private func trim(_ level: Level, through: UInt64) throws {
        let end = level.end(through)
        guard end > through, try db.firstInteger(Self.selectLevel, key, level.width) != nil else { return }
        for bucket in level.width..<2 * level.width {
            guard var ids = try stored(bucket, end), ids.readableBytes > 0 else { continue }
            var kept = ByteBuffer()
            while let word = ids.readInteger(endianness: .little, as: UInt64.self) {
                if end &- (word & 0xffff) > through { kept.writeInteger(word, endianness: .little) }
            }
            if kept.readableBytes == 0 {
                try db.run(CheckedTable.messageIDs.delete, key, bucket, end)
            } else if kept.readableBytes < ids.writerIndex {
                try db.insert(.messageIDs, key, bucket, end, kept)
            }
        }
    }

    private func add(_ items: [Item], to level: Level) throws {
        var rest = items[...]
        while let end = rest.first.map({ level.end($0.seq) }) {
            var rows = [[UInt64]](repeating: [], count: Int(level.width))
            while let item = rest.first, level.end(item.seq) == end {
                rows[Int(level.bucket(item.hash) - level.width)].append((item.hash | (end &- item.seq)).littleEndian)
                rest.removeFirst()
            }
            for (bucket, words) in zip(level.width..., rows) where !words.isEmpty {
                guard var ids = try stored(bucket, end) else { continue }
                words.withUnsafeBytes { _ = ids.writeBytes($0) }
                try db.insert(.messageIDs, key, bucket, end, ids)
            }
        }
    }

    /// Empty if there is no such row, nil if it is damaged.
    private func stored(_ bucket: UInt64, _ end: UInt64) throws -> ByteBuffer? {
        guard let row = try db.rows(Self.selectRow, key, bucket, end).next() else { return ByteBuffer() }
        return row.isWhole(.messageIDs) ? try row.buffer(3) : nil
    }

    private func read(_ rows: RowCursor, _ body: (Item) -> Void) throws {
        while let row = try rows.next() {
            try row.check(.messageIDs, of: partition)
            let end = try row.bits(2)
            guard case .blob(let bytes) = row[3] else { continue }
            for number in 0..<bytes.count / 8 {
                let word = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: number * 8, as: UInt64.self))
                body(Item(hash: word & ~0xffff, seq: end &- (word & 0xffff)))
            }
        }
    }

    private static let select = "SELECT * FROM message_ids WHERE conversation = ?1"
    private static let selectRow = select + " AND bucket = ?2 AND last_seq = ?3"
    private static let selectLevel = select + " AND bucket >= ?2 AND bucket < 2 * ?2"
    private static let selectBelow = select + " AND bucket < ?2 ORDER BY bucket, last_seq"
    private static let selectBuckets = levels.indices.map { select + " AND bucket = ?\($0 + 2)" }
        .joined(separator: " UNION ALL ")
}
