import GRDB
import GRDBSQLite
import NIOCore
internal import RoostChat
import RoostModel

/// The rows of a running statement. Releasing the cursor and its last row resets the statement.
final class RowCursor {
    /// Keeps `handle` valid.
    private let statement: Statement
    fileprivate let handle: OpaquePointer
    private var isDone = false

    init(_ statement: Statement) {
        self.statement = statement
        handle = statement.sqliteStatement
    }

    deinit { if !isDone { sqlite3_reset(handle) } }

    func next() throws -> Row? {
        guard !isDone else { return nil }
        let code = sqlite3_step(handle)
        if code == SQLITE_ROW { return Row(cursor: self) }
        isDone = true
        defer { sqlite3_reset(handle) }
        guard code == SQLITE_DONE else { throw DatabaseError(code, of: handle) }
        return nil
    }
}

/// A cursor's current row. Unlike GRDB's, it reads columns in place, so that verifying a checksum copies nothing.
struct Row {
    /// Bytes are valid until the cursor moves on.
    enum Value {
        case null
        case integer(Int64)
        case real
        case text(UnsafeRawBufferPointer)
        case blob(UnsafeRawBufferPointer)
    }

    fileprivate let cursor: RowCursor
    /// The statement's column that has the index 0 here.
    fileprivate var offset: Int = 0

    /// Returns the columns from `first` on, so that a table's part of a joined row reads like a row of that table.
    func columns(from first: Int) -> Row { Row(cursor: cursor, offset: offset + first) }

    subscript(index: Int) -> Value {
        let value = sqlite3_column_value(cursor.handle, CInt(offset + index))
        func bytes() -> UnsafeRawBufferPointer {
            let start = sqlite3_value_blob(value)
            return UnsafeRawBufferPointer(start: start, count: start == nil ? 0 : Int(sqlite3_value_bytes(value)))
        }
        switch sqlite3_value_type(value) {
        case SQLITE_INTEGER: return .integer(sqlite3_value_int64(value))
        case SQLITE_TEXT: return .text(bytes())
        case SQLITE_BLOB: return .blob(bytes())
        case SQLITE_FLOAT: return .real
        default: return .null
        }
    }

    func isNull(_ index: Int) -> Bool { if case .null = self[index] { true } else { false } }

    /// Throws `.internalError` where the column holds no integer: damaged rows do not get this far.
    func integer(_ index: Int) throws(StoreError) -> Int64 {
        guard case .integer(let integer) = self[index] else { throw .internalError("a column is not an integer") }
        return integer
    }

    func bits(_ index: Int) throws(StoreError) -> UInt64 { UInt64(bitPattern: try integer(index)) }

    func text(_ index: Int) throws(StoreError) -> String {
        guard case .text(let bytes) = self[index] else { throw .internalError("a column is not a text") }
        return String(decoding: bytes, as: UTF8.self)
    }

    func optionalText(_ index: Int) throws(StoreError) -> String? { isNull(index) ? nil : try text(index) }

    func uuid(_ index: Int) throws(StoreError) -> UUID128 {
        guard case .blob(let bytes) = self[index], bytes.count == 16 else {
            throw .internalError("a column is not a UUID")
        }
        let (high, low) = bytes.loadUnaligned(as: (UInt64, UInt64).self)
        return UUID128(high: UInt64(bigEndian: high), low: UInt64(bigEndian: low))
    }

    /// Empty if the column is NULL.
    func buffer(_ index: Int) throws(StoreError) -> ByteBuffer {
        switch self[index] {
        case .null: return ByteBuffer()
        case .blob(let bytes): return ByteBuffer(bytes: bytes)
        default: throw .internalError("a column is not a blob")
        }
    }
}

extension DatabaseError {
    init(_ code: CInt, of statement: OpaquePointer) {
        let message = String(cString: sqlite3_errmsg(sqlite3_db_handle(statement)))
        self.init(resultCode: ResultCode(rawValue: code), message: message)
    }
}
