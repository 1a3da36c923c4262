import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// Makes a snapshot of a partition: it copies the tables and the log entries that are still needed into a temporary
/// file (a `Spool`), in pieces and within one read transaction. A damaged row makes it throw, so damage never spreads
/// to other replicas or backups.
struct SnapshotExport {
    private let db: Database
    private let partition: PartitionID
    private let pieceBytes: Int
    private var spool: Spool
    /// The encoded items of the piece that is being built.
    private var items = ByteBuffer()
    private var digest: UInt64 = 0

    init(_ db: Database, _ partition: PartitionID, pieceBytes: Int, into spool: Spool) {
        self.db = db
        self.partition = partition
        self.pieceBytes = pieceBytes
        self.spool = spool
    }

    /// Makes the snapshot. Returns nil if this replica's tables are incomplete, because they are waiting for a snapshot
    /// themselves.
    mutating func run() throws -> (header: SnapshotHeader, spool: Spool)? {
        let applied = try StateReader(db, partition).applied()
        let own = try db.base(of: partition)
        guard applied.index >= own.index, try SnapshotInstaller(db, partition) == nil else { return nil }
        for table in CheckedTable.inSnapshots where table != .messages { try copy(table) }
        try endPiece()
        let base = try copyLog(through: applied.index, above: own)
        try endPiece()
        let header = SnapshotHeader(
            partition: partition, base: base, lastStamp: applied.stamp, pieces: UInt32(clamping: spool.count),
            digest: Int64(bitPattern: digest))
        return (header, spool)
    }

    private mutating func copy(_ table: CheckedTable) throws {
        let order = table.columns.prefix(table.keyCount).dropFirst().map { ", t.\($0)" }.joined()
        let byConversation = """
            SELECT \(table.selected(as: "t")), \(CheckedTable.conversationKeys.selected(as: "k"))
            FROM conversation_keys k CROSS JOIN \(table.name) t ON t.conversation = k.key
            WHERE k.partition = ? ORDER BY k.id\(order)
            """
        let sql = table.isByConversation ? byConversation : table.select("partition = ? ORDER BY partition\(order)")
        let rows = try db.rows(sql, partition)
        while let row = try rows.next() {
            try row.check(table, of: partition)
            var id: UUID128?
            if table.isByConversation {
                let keyRow = table.columns.count + 1
                try row.check(.conversationKeys, of: partition, first: keyRow)
                id = try row.uuid(keyRow + 2)
            }
            let start = items.writerIndex
            add(row, of: table, conversation: id)
            var crc = CRC32C()
            items.withUnsafeReadableBytes { crc.add(UnsafeRawBufferPointer(rebasing: $0[start...])) }
            try cut(by: UInt64(crc.value), weight: items.writerIndex - start)
        }
    }

    /// Copies the log entries that would remain if the log were compacted up to `last`. Returns the *base* of such a
    /// log, which is the index, term and configuration at that point.
    private mutating func copyLog(through last: UInt64, above own: RaftBase) throws -> RaftBase {
        var base = own
        var fates = EntryFates(db, partition)
        var events = 0
        try LogRow.scanIndexed(0...last, of: partition, db) { position, row in
            if position.index > own.index {
                guard position.index == base.index + 1 else { return false }
                let entry = try LogRow.read(row, position: position)
                base.index = entry.index
                base.term = entry.term
                if entry.kind == .configuration { base.configuration = entry }
            }
            switch try fates.fate(of: row, at: position) {
            case .dead: break
            case .whole(let entry, let event), .remnant(let entry, let event):
                try add(entry, event)
                if event != nil { events += 1 }
            }
            return true
        }
        guard base.index == last else { throw LogRow.missing(LogPosition(partition, base.index + 1)) }
        try checkForLostEntries(found: events)
        return base
    }

    private mutating func add(_ entry: RaftEntry, _ event: EntryFates.Event?) throws {
        let start = items.writerIndex
        SnapshotItem.entry(entry).encode(into: &items)
        if let event, let row = try db.row(.messages, of: partition, key: event.key, event.seq) {
            add(row, of: .messages, conversation: event.conversation.uuid)
        }
        try cut(by: entry.index, weight: items.writerIndex - start)
    }

    private mutating func add(_ row: Row, of table: CheckedTable, conversation: UUID128?) {
        let cells = table.columns.indices.dropFirst().map { Cell(row[$0]) }
        SnapshotItem.row(table, conversation.map { [.uuid($0)] + cells } ?? cells).encode(into: &items)
    }

    /// Throws unless the export has met a log entry for every row of the table `messages`.
    private func checkForLostEntries(found: Int) throws {
        let own = "FROM messages m WHERE \(CheckedTable.messages.isOfPartition)"
        guard try db.firstInteger("SELECT count(*) \(own)", partition) != Int64(found) else { return }
        let lost = try db.rows(
            """
            SELECT \(CheckedTable.messages.selected(as: "m")) \(own)
            AND NOT EXISTS (SELECT 1 FROM log_index WHERE position = ?2 + m.idx)
            """, partition, LogPosition(partition, 0))
        guard let row = try lost.next() else {
            throw StoreError.damagedState(partition, "partition \(partition), messages: a row does not fit its entry")
        }
        try row.check(.messages, of: partition)
        throw LogRow.missing(LogPosition(partition, try row.bits(2)))
    }

    /// Ends the piece if the hash of its last item's `mark` says so, or if the piece is full. The boundaries thus
    /// depend on the content, and a change of the data moves hardly any other boundary.
    private mutating func cut(by mark: UInt64, weight: Int) throws {
        let isMarked = StableHash.mix(mark) % UInt64(max(1, pieceBytes / 2)) < weight
        if isMarked || items.readableBytes >= pieceBytes { try endPiece() }
    }

    private mutating func endPiece() throws {
        guard items.readableBytes > 0 else { return }
        var piece = ByteBuffer()
        digest = StableHash.mix(digest ^ UInt64(SnapshotPiece.seal(items, into: &piece)))
        try spool.append(piece)
        items.clear()
    }
}

extension Cell {
    /// Converts a value of a row whose checksum was verified. Such a row never holds a real number.
    fileprivate init(_ value: Row.Value) {
        switch value {
        case .null, .real: self = .blob(nil)
        case .integer(let integer): self = .integer(integer)
        case .text(let bytes): self = .text(String(decoding: bytes, as: UTF8.self))
        case .blob(let bytes): self = .blob(ByteBuffer(bytes: bytes))
        }
    }
}
