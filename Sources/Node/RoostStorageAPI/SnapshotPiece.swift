package import NIOCore
package import RoostChat
package import RoostCore

/// One item of a partition's snapshot: a table row or a log entry, without anything that is local to one database.
package enum SnapshotItem: Sendable, Equatable {
    /// A table row, whose cells are in the order of the table's columns. If the first column is `partition`, it is left
    /// out. If it is `conversation`, its cell holds the conversation's id instead of the local key.
    case row(CheckedTable, [Cell])
    case entry(RaftEntry)
}

/// A part of a snapshot, which one transaction installs. In a snapshot, the tables come first, ordered by number and
/// key. The log entries follow in the order of their indexes, each with its rows of `messages`, so that the pieces of
/// old messages stay the same from one snapshot to the next.
///
/// Backups store this encoding: a byte with the format, the items, and a CRC-32C of both. An item is a table's number
/// and its cells, or 0 and an entry. A cell is a byte with its kind, and its value.
package struct SnapshotPiece: Sendable, Equatable, BinaryCodable {
    /// The version of the encoding. Raise it when a table's columns change, and convert the rows of older formats while
    /// decoding.
    private static let format: UInt8 = 1

    package var items: [SnapshotItem]
    package init(items: [SnapshotItem]) { self.items = items }

    package func encode(into buffer: inout ByteBuffer) {
        var encoded = ByteBuffer()
        for item in items { item.encode(into: &encoded) }
        Self.seal(encoded, into: &buffer)
    }

    /// Writes a piece that consists of already encoded items, and returns the piece's checksum.
    @discardableResult
    package static func seal(_ items: ByteBuffer, into buffer: inout ByteBuffer) -> UInt32 {
        let start = buffer.readableBytes
        buffer.writeByte(format)
        buffer.writeImmutableBuffer(items)
        let checksum = checksum(of: buffer, in: start..<buffer.readableBytes)
        buffer.writeInteger(checksum)
        return checksum
    }

    package init(decoding buffer: inout ByteBuffer) throws(PeerCodecError) {
        guard var body = buffer.readSlice(length: buffer.readableBytes - 4) else { throw .truncated }
        guard try buffer.readFixed() == Self.checksum(of: body, in: 0..<body.readableBytes) else {
            throw .invalid("checksum of a snapshot's piece")
        }
        guard try body.readFixed() == Self.format else { throw .invalid("format of a snapshot's piece") }
        items = []
        while body.readableBytes > 0 { items.append(try SnapshotItem(reading: &body)) }
    }

    private static func checksum(of buffer: ByteBuffer, in range: Range<Int>) -> UInt32 {
        var crc = CRC32C()
        buffer.withUnsafeReadableBytes { crc.add(UnsafeRawBufferPointer(rebasing: $0[range])) }
        return crc.value
    }
}

extension CheckedTable {
    package static let totals = CheckedTable(
        31, "totals", key: ["partition"], values: ["accounts", "conversations", "last_sent_at"])

    /// The tables that a snapshot copies. All other tables are local to one database, or can be derived from the copied
    /// tables.
    package static let inSnapshots = (Features.tables + [totals]).filter { $0 != names }
        .sorted { $0.number < $1.number }
}

extension SnapshotItem {
    private static let tables = Dictionary(
        CheckedTable.inSnapshots.map { ($0.number, $0) }, uniquingKeysWith: { first, _ in first })

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .entry(let entry):
            buffer.writeByte(0)
            entry.encode(into: &buffer)
        case .row(let table, let cells):
            buffer.writeVarint(table.number)
            for cell in cells { cell.encode(into: &buffer) }
        }
    }

    fileprivate init(reading buffer: inout ByteBuffer) throws(PeerCodecError) {
        let number = try buffer.readVarint()
        guard number > 0 else {
            self = .entry(try RaftEntry(reading: &buffer))
            return
        }
        guard let table = Self.tables[number] else { throw .invalid("table \(number) in a snapshot") }
        var cells: [Cell] = []
        for _ in table.columns.dropFirst(table.isByConversation ? 0 : 1) { cells.append(try Cell(reading: &buffer)) }
        if table.isByConversation {
            guard case .uuid? = cells.first else { throw .invalid("conversation in a snapshot") }
        }
        self = .row(table, cells)
    }
}

extension Cell {
    private enum Kind: UInt8 {
        case null = 0
        case integer = 1
        case text = 2
        case blob = 3
        case uuid = 4
    }

    fileprivate func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .text(nil), .blob(nil): buffer.writeByte(Kind.null.rawValue)
        case .integer(let integer):
            buffer.writeByte(Kind.integer.rawValue)
            buffer.writeVarint(UInt64(bitPattern: integer))
        case .text(let text?):
            buffer.writeByte(Kind.text.rawValue)
            buffer.writeText(text)
        case .blob(let bytes?):
            buffer.writeByte(Kind.blob.rawValue)
            buffer.writeBlob(bytes)
        case .uuid(let uuid):
            buffer.writeByte(Kind.uuid.rawValue)
            buffer.writeUUID(uuid)
        }
    }

    fileprivate init(reading buffer: inout ByteBuffer) throws(PeerCodecError) {
        switch try buffer.readTag("kind of a cell", as: Kind.self) {
        case .null: self = .blob(nil)
        case .integer: self = .integer(Int64(bitPattern: try buffer.readVarint()))
        case .text: self = .text(try buffer.readText("cell", max: .max))
        case .blob: self = .blob(try buffer.readSharedBlob())
        case .uuid: self = .uuid(try buffer.readUUID())
        }
    }
}
