import Foundation
import GRDB
import NIOCore

/// Which messages of a conversation have which word. Seqs are divided into *blocks*, and each block has its own rows, so
/// that what a change reads and writes does not grow with the conversation. A search looks at block after block.
///
/// A value gathers words, and then inserts or deletes them together.
struct Postings {
    private struct Occurrence {
        var block: UInt64
        /// The first bytes of the word, which decide most comparisons.
        var head: UInt64
        /// Where the word is in `text`.
        var word: Range<Int>
        var offset: UInt16
    }

    static let table = """
        -- offsets: of seqs within the block, two bytes each, in any order.
        CREATE TABLE postings (
            conversation INTEGER NOT NULL, block INTEGER NOT NULL, word BLOB NOT NULL, offsets BLOB NOT NULL,
            PRIMARY KEY (conversation, block, word)) WITHOUT ROWID;
        """

    private static let blockSize: UInt64 = 4_096
    private static let ofWord = "conversation = ?1 AND block = ?2 AND word = ?3"

    private let db: Database
    private let key: Int64
    private var text = ByteBuffer()
    private var occurrences: [Occurrence] = []

    init(_ db: Database, _ key: Int64) { (self.db, self.key) = (db, key) }

    /// - Parameter words: each after a space.
    mutating func append(_ words: ByteBuffer, of seq: UInt64) {
        let (block, offset) = seq.quotientAndRemainder(dividingBy: Self.blockSize)
        let base = text.writerIndex
        text.writeImmutableBuffer(words)
        words.withUnsafeReadableBytes { bytes in
            var end = 0
            while end + 1 < bytes.count {
                let start = end + 1
                var head: UInt64 = 0
                end = start
                while end < bytes.count, bytes[end] != UInt8(ascii: " ") {
                    if end - start < 8 { head |= UInt64(bytes[end]) &<< UInt64(56 - 8 * (end - start)) }
                    end += 1
                }
                occurrences.append(
                    Occurrence(block: block, head: head, word: base + start..<base + end, offset: UInt16(offset)))
            }
        }
    }

    mutating func insert() throws {
        guard !occurrences.isEmpty else { return }
        let key = key
        var insert = try BoundStatement(
            db,
            """
            INSERT INTO postings VALUES (?1, ?2, ?3, ?4)
            ON CONFLICT DO UPDATE SET offsets = CAST(offsets || ?4 AS BLOB)
            """)
        try forEachWord { block, word, offsets in
            insert.reset()
            try insert.bind(key)
            try insert.bind(bits: block)
            try insert.bind(word)
            try insert.bind(offsets)
            try insert.run()
        }
    }

    mutating func delete() throws {
        let (db, key) = (db, key)
        let (select, update, delete) = (
            "SELECT offsets FROM postings WHERE \(Self.ofWord)",
            "UPDATE postings SET offsets = ?4 WHERE \(Self.ofWord)",
            "DELETE FROM postings WHERE \(Self.ofWord)"
        )
        try forEachWord { block, word, offsets in
            guard let stored = try db.rows(select, key, block, word).next()?.buffer(0) else { return }
            let gone = Set(Self.decode(offsets))
            var left = ByteBuffer()
            for offset in Self.decode(stored) where !gone.contains(offset) { left.writeInteger(offset) }
            if left.readableBytes == 0 { return try db.run(delete, key, block, word) }
            try db.run(update, key, block, word, left)
        }
    }

    /// In the order of the table.
    private mutating func forEachWord(_ body: (UInt64, _ word: ByteBuffer?, _ offsets: ByteBuffer) throws -> Void)
        throws
    {
        let text = text
        try text.withUnsafeReadableBytes { bytes in
            occurrences.sort { Self.precedes($0, $1, in: bytes) }
            var offsets = ByteBuffer()
            for (place, this) in occurrences.enumerated() {
                let next = place + 1 < occurrences.count ? occurrences[place + 1] : nil
                let isLast = next.map { Self.precedes(this, $0, in: bytes) } ?? true
                // The sort is stable, so the repetitions of a word within a message are neighbours.
                if isLast || next?.offset != this.offset { offsets.writeInteger(this.offset) }
                guard isLast else { continue }
                try body(this.block, text.getSlice(at: this.word.lowerBound, length: this.word.count), offsets)
                offsets.clear()
            }
        }
    }

    private static func precedes(_ a: Occurrence, _ b: Occurrence, in text: UnsafeRawBufferPointer) -> Bool {
        if a.block != b.block { return a.block < b.block }
        if a.head != b.head { return a.head < b.head }
        let shared = min(a.word.count, b.word.count)
        guard shared > 8, let start = text.baseAddress else { return a.word.count < b.word.count }
        let order = memcmp(start + a.word.lowerBound, start + b.word.lowerBound, shared)
        return order == 0 ? a.word.count < b.word.count : order < 0
    }

    /// The highest seqs of messages that have words with all these beginnings.
    func seqs(_ beginnings: [String], in range: ClosedRange<UInt64>, limit: Int) throws -> [UInt64] {
        var seqs: [UInt64] = []
        for block in (range.lowerBound / Self.blockSize...range.upperBound / Self.blockSize).reversed() {
            guard seqs.count < limit else { break }
            var found: Set<UInt16>?
            for beginning in beginnings where found?.isEmpty != true {
                let offsets = try offsets(of: beginning, in: block)
                found = found?.intersection(offsets) ?? offsets
            }
            seqs += (found ?? []).map { block * Self.blockSize + UInt64($0) }.filter(range.contains).sorted(by: >)
        }
        return Array(seqs.prefix(limit))
    }

    private func offsets(of beginning: String, in block: UInt64) throws -> Set<UInt16> {
        // No text has the byte 255.
        let rows = try db.rows(
            "SELECT offsets FROM postings WHERE conversation = ? AND block = ? AND word BETWEEN ? AND ?", key, block,
            ByteBuffer(string: beginning), ByteBuffer(bytes: beginning.utf8 + [255]))
        var offsets: Set<UInt16> = []
        while let row = try rows.next() { offsets.formUnion(Self.decode(try row.buffer(0))) }
        return offsets
    }

    private static func decode(_ offsets: ByteBuffer) -> some Sequence<UInt16> {
        sequence(state: offsets) { $0.readInteger(as: UInt16.self) }
    }
}
