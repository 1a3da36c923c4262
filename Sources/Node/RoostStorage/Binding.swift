import Foundation
import GRDB
import GRDBSQLite
import NIOCore
internal import RoostChat
import RoostModel

/// A cached statement whose arguments are bound one by one: no array of values is made for a row.
struct BoundStatement {
    /// Keeps `handle` valid.
    private let statement: Statement
    private let handle: OpaquePointer
    private var index: CInt = 0
    /// Covers the values bound since `reset(_:)`.
    private var checksum: RowChecksum?

    init(_ db: Database, _ sql: String) throws {
        statement = try db.cachedStatement(sql: sql)
        handle = statement.sqliteStatement
    }

    /// Starts a new row. All arguments must be bound, in their order, before `run`.
    @inline(__always)
    mutating func reset() {
        sqlite3_reset(handle)
        index = 0
        checksum = nil
    }

    /// Starts a row of a table with checksums: its columns in their order, then `bindChecksum`.
    mutating func reset(_ table: CheckedTable) {
        reset()
        checksum = RowChecksum(table)
    }

    /// Binds a whole row of a table with checksums, after any rows that are bound already.
    mutating func bindRow<each Value: SQLValue>(_ table: CheckedTable, _ values: repeat each Value) throws {
        checksum = RowChecksum(table)
        repeat try (each values).bind(in: &self)
        try bindChecksum()
    }

    mutating func bindChecksum() throws {
        guard let value = checksum?.value else { throw StoreError.internalError("a row without a checksum") }
        checksum = nil
        try bindValue(value)
    }

    @inline(__always)
    mutating func bind(_ value: Int64) throws {
        checksum?.add(value)
        try bindValue(value)
    }

    @inline(__always)
    mutating func bind(bits value: UInt64) throws { try bind(Int64(bitPattern: value)) }

    mutating func bindNull() {
        checksum?.addNull()
        index += 1
        sqlite3_bind_null(handle, index)
    }

    /// The 16 bytes in network order.
    mutating func bind(_ uuid: UUID128) throws {
        let bytes = (uuid.high.bigEndian, uuid.low.bigEndian)
        try withUnsafeBytes(of: bytes) { try bind($0) }
    }

    mutating func bind(_ text: String?) throws {
        guard let text else { return bindNull() }
        checksum?.add(text: text)
        index += 1
        // GRDB passes no length, so SQLite would end the text at a NUL, and the row would not match its checksum.
        let transient = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        let code = sqlite3_bind_text(handle, index, text, CInt(clamping: text.utf8.count), transient)
        guard code == SQLITE_OK else { throw DatabaseError(resultCode: ResultCode(rawValue: code)) }
    }

    /// An empty buffer is stored as NULL.
    mutating func bind(_ buffer: ByteBuffer?) throws {
        guard let buffer, buffer.readableBytes > 0 else { return bindNull() }
        try buffer.withUnsafeReadableBytes { try bind($0) }
    }

    /// SQLite takes a copy.
    private mutating func bind(_ bytes: UnsafeRawBufferPointer) throws {
        guard let base = bytes.baseAddress else { return bindNull() }
        checksum?.add(blob: bytes)
        index += 1
        let transient = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        let code = sqlite3_bind_blob64(handle, index, base, sqlite3_uint64(bytes.count), transient)
        guard code == SQLITE_OK else { throw DatabaseError(resultCode: ResultCode(rawValue: code)) }
    }

    @inline(__always)
    private mutating func bindValue(_ value: Int64) throws {
        index += 1
        let code = sqlite3_bind_int64(handle, index, value)
        guard code == SQLITE_OK else { throw DatabaseError(resultCode: ResultCode(rawValue: code)) }
    }

    /// Runs a statement that returns no rows. GRDB's `execute` would also serve observers, which we do not have.
    func run() throws {
        let code = sqlite3_step(handle)
        defer { sqlite3_reset(handle) }
        guard code == SQLITE_DONE else { throw DatabaseError(code, of: handle) }
    }

    /// Frees SQLite's copies of the arguments.
    func clearArguments() { sqlite3_clear_bindings(handle) }

    /// The rows, valid one at a time. Runs the statement.
    func rows() throws -> RowCursor { RowCursor(statement) }

    /// Nil if there is no row, or its first column is NULL.
    func firstInteger() throws -> Int64? {
        guard let row = try rows().next(), !row.isNull(0) else { return nil }
        return withExtendedLifetime(row) { sqlite3_column_int64(handle, 0) }
    }
}
