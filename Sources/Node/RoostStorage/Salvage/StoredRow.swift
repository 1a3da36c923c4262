import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// A copy of a row as it is on disk, even if its checksum is wrong. It can work out the original row if a single bit
/// has flipped.
struct StoredRow: Sendable, Equatable {
    enum Value: Sendable, Equatable {
        case null
        case integer(Int64)
        case real
        case text([UInt8])
        case blob([UInt8])
    }

    /// The XOR masks by which one flipped bit can change an integer. SQLite stores an integer in as few bytes as
    /// possible, so a lower bit may be the sign, whose flip also changes all bits above it.
    private static let integerFlips: [Int64] = (0..<64).map { 1 << $0 } + [7, 15, 23, 31, 47].map { -1 << $0 }

    private(set) var values: [Value]
    private(set) var crc: Value

    /// Copies a row of a `CheckedTable`.
    init(_ row: Row, of table: CheckedTable) {
        values = table.columns.indices.map { Value(row[$0]) }
        crc = Value(row[table.columns.count])
    }

    /// Copies a row of the log that was selected with `LogRow.columns`. Its `values` are position, term, kind and body.
    init(ofLog row: Row) {
        values = [0, 1, 2, 4].map { Value(row[$0]) }
        crc = Value(row[3])
    }

    func integer(_ column: Int) -> Int64? { if case .integer(let integer) = values[column] { integer } else { nil } }

    func text(_ column: Int) -> String? {
        if case .text(let bytes) = values[column] { String(validating: bytes, as: UTF8.self) } else { nil }
    }

    func uuid(_ column: Int) -> UUID128? {
        guard var bytes = values[column].buffer, bytes.readableBytes == 16 else { return nil }
        return try? bytes.readUUID()
    }

    func decoded<Decoded: BinaryCodable>(_ column: Int) -> Decoded? {
        values[column].buffer.flatMap { try? Decoded.decoded($0) }
    }

    /// The partition and entry that the values describe, for a row of the log. It is nil if they are not a valid entry.
    var logged: (partition: PartitionID, entry: RaftEntry)? {
        guard let rowID = integer(0), rowID >= 0, let term = integer(1), let number = integer(2),
            let kind = UInt8(exactly: number).flatMap(RaftEntry.Kind.init),
            let body = values[3] == .null ? ByteBuffer() : values[3].buffer
        else { return nil }
        let position = LogPosition(rowID: rowID)
        let entry = RaftEntry(index: position.index, term: UInt64(bitPattern: term), kind: kind, payload: body)
        return (position.partition, entry)
    }

    // MARK: Correcting

    /// Returns the table row as it was written, or nil if more than one bit has flipped since.
    func corrected(in table: CheckedTable) -> StoredRow? {
        corrected { row in
            var checksum = RowChecksum(table)
            for value in row.values {
                switch value {
                case .null: checksum.addNull()
                case .integer(let integer): checksum.add(integer)
                case .real: return nil
                case .text(let bytes): bytes.withUnsafeBytes { checksum.add(.text($0)) }
                case .blob(let bytes): bytes.withUnsafeBytes { checksum.add(blob: $0) }
                }
            }
            return checksum.value
        }
    }

    /// Returns the log row as it was written, or nil if more than one bit has flipped since.
    func correctedInLog() -> StoredRow? {
        corrected { $0.logged.map { Int64(EntryChecksum.of($0.entry, partition: $0.partition)) } }
    }

    /// Searches for the single flipped bit that explains the wrong checksum. Rows with the same CRC-32C differ in at
    /// least four bits. So at most one bit can be the explanation, and two flipped bits are never mistaken for one.
    private func corrected(by checksum: (StoredRow) -> Int64?) -> StoredRow? {
        guard case .integer(let stored) = crc else { return nil }
        let actual = checksum(self)
        if let actual, actual == stored || Self.integerFlips.contains(actual ^ stored) {
            var row = self
            row.crc = .integer(actual)
            return row
        }
        for (column, value) in values.enumerated() {
            var candidates = value.neighbours(flipping: Self.integerFlips)
            // Recomputing the checksum for every bit of a long value would take too long. A CRC is linear, so the
            // difference between the actual and the stored checksum identifies the flipped bit.
            if let actual, let last = value.flippingBit(beforeEnd: 0), let other = checksum(with(last, in: column)) {
                var difference = UInt32(truncatingIfNeeded: actual ^ other)
                for bit in 0..<value.byteCount * 8 {
                    if Int64(difference) == actual ^ stored, let found = value.flippingBit(beforeEnd: bit) {
                        candidates.append(found)
                    }
                    difference = CRC32C.shifted(difference)
                }
            }
            for candidate in candidates where checksum(with(candidate, in: column)) == stored {
                return with(candidate, in: column)
            }
        }
        return nil
    }

    private func with(_ value: Value, in column: Int) -> StoredRow {
        var row = self
        row.values[column] = value
        return row
    }

    // MARK: Writing

    /// Deletes the row, and returns false if it is no longer there. The statement scans the whole table, because a
    /// search by key cannot find a row whose key is damaged.
    func delete(from table: CheckedTable, _ db: Database) throws -> Bool {
        var conditions = ["1"]
        var arguments = [Value]()
        for (column, value) in zip(table.columns + ["crc"], values + [crc]) {
            switch value {
            case .integer:
                conditions.append("+\(column) = ?")
                arguments.append(value)
            case .text(let bytes) where !bytes.isEmpty, .blob(let bytes) where !bytes.isEmpty:
                conditions.append("CAST(\(column) AS BLOB) = ?")
                arguments.append(.blob(bytes))
            default: break
            }
        }
        try db.run("DELETE FROM \(table.name) WHERE \(conditions.joined(separator: " AND "))", Values(arguments))
        return db.changesCount > 0
    }

    /// Inserts the row, unless a row with the same key was written in the meantime. Such a row is newer, and stays.
    func insert(into table: CheckedTable, _ db: Database) throws {
        let columns = table.columns + ["crc"]
        let marks = columns.map { _ in "?" }.joined(separator: ", ")
        try db.run(
            "INSERT OR IGNORE INTO \(table.name) (\(columns.joined(separator: ", "))) VALUES (\(marks))",
            Values(values + [crc]))
    }

    func overwriteLog(at slot: Int64, _ db: Database) throws {
        try db.run(
            "UPDATE log SET position = ?, term = ?, kind = ?, body = ?, crc = ? WHERE slot = ?", Values(values + [crc]),
            slot)
    }

    private struct Values: SQLValue {
        let values: [Value]
        init(_ values: [Value]) { self.values = values }

        func bind(in statement: inout BoundStatement) throws {
            for value in values {
                switch value {
                case .null, .real: statement.bindNull()
                case .integer(let integer): try statement.bind(integer)
                case .text(let bytes): try statement.bind(String(decoding: bytes, as: UTF8.self))
                case .blob(let bytes): try statement.bind(ByteBuffer(bytes: bytes))
                }
            }
        }
    }
}

extension StoredRow.Value {
    fileprivate init(_ value: Row.Value) {
        switch value {
        case .null: self = .null
        case .integer(let integer): self = .integer(integer)
        case .real: self = .real
        case .text(let bytes): self = .text(Array(bytes))
        case .blob(let bytes): self = .blob(Array(bytes))
        }
    }

    fileprivate var buffer: ByteBuffer? { if case .blob(let bytes) = self { ByteBuffer(bytes: bytes) } else { nil } }

    fileprivate var byteCount: Int {
        switch self {
        case .text(let bytes), .blob(let bytes): bytes.count
        default: 0
        }
    }

    /// Returns what the value may have been before one bit flipped, either in an integer or in the type that SQLite
    /// stores with the value.
    fileprivate func neighbours(flipping masks: [Int64]) -> [Self] {
        switch self {
        case .null: [.integer(0)]
        case .integer(let integer): masks.map { .integer(integer ^ $0) } + (integer == 0 ? [.null] : [])
        case .real: []
        case .text(let bytes): [.blob(bytes)]
        case .blob(let bytes): [.text(bytes)]
        }
    }

    /// Returns the text or blob with one bit flipped, or nil if it has no such bit. Bit 0 is the last bit that the
    /// checksum processes, and higher numbers count backwards from there.
    fileprivate func flippingBit(beforeEnd bit: Int) -> Self? {
        func flipped(_ bytes: [UInt8]) -> [UInt8] {
            var bytes = bytes
            bytes[bytes.count - 1 - bit / 8] ^= 0x80 >> UInt8(bit % 8)
            return bytes
        }
        switch self {
        case .text(let bytes) where bit / 8 < bytes.count: return .text(flipped(bytes))
        case .blob(let bytes) where bit / 8 < bytes.count: return .blob(flipped(bytes))
        default: return nil
        }
    }
}
