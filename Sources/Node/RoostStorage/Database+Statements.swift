import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore

/// One call per statement. Code that runs for every message keeps a `BoundStatement` instead.
extension Database {
    /// Each row is valid until the next one is fetched or the cursor is released.
    func rows<each Value: SQLValue>(_ sql: String, _ values: repeat each Value) throws -> RowCursor {
        try bound(sql, repeat each values).rows()
    }

    func firstInteger<each Value: SQLValue>(_ sql: String, _ values: repeat each Value) throws -> Int64? {
        try bound(sql, repeat each values).firstInteger()
    }

    func run<each Value: SQLValue>(_ sql: String, _ values: repeat each Value) throws {
        try bound(sql, repeat each values).run()
    }

    /// The row with this key, checked. It is valid until the next lookup in its table.
    func row<each Value: SQLValue>(
        _ table: CheckedTable, of partition: PartitionID, key: repeat each Value
    ) throws -> Row? {
        let row = try rows(table.lookup, repeat each key).next()
        try row?.check(table, of: partition)
        return row
    }

    /// Inserts or replaces a row with its checksum. Pass the columns in the order of `table.columns`.
    func insert<each Value: SQLValue>(_ table: CheckedTable, _ values: repeat each Value) throws {
        var statement = try BoundStatement(self, table.insert)
        try statement.insert(table, repeat each values)
    }

    func transaction<T>(_ body: () throws -> T) throws -> T { try Transaction(self).run(in: self, body) }

    private func bound<each Value: SQLValue>(_ sql: String, _ values: repeat each Value) throws -> BoundStatement {
        var statement = try BoundStatement(self, sql)
        statement.reset()
        repeat try (each values).bind(in: &statement)
        return statement
    }
}

extension BoundStatement {
    /// Runs the table's `insert`, which this statement must be.
    mutating func insert<each Value: SQLValue>(_ table: CheckedTable, _ values: repeat each Value) throws {
        reset()
        try bindRow(table, repeat each values)
        try run()
    }
}

/// Like GRDB's transactions, but without compiling BEGIN and COMMIT each time.
struct Transaction {
    private let begin: BoundStatement
    private let commit: BoundStatement

    init(_ db: Database, writing: Bool = false) throws {
        begin = try BoundStatement(db, writing ? "BEGIN IMMEDIATE" : "BEGIN")
        commit = try BoundStatement(db, "COMMIT")
    }

    func run<T>(in db: Database, _ body: () throws -> T) throws -> T {
        try begin.run()
        do {
            let result = try body()
            try commit.run()
            return result
        } catch {
            // After some errors SQLite has rolled back already.
            if db.isInsideTransaction { try? db.run("ROLLBACK") }
            throw error
        }
    }
}

extension Row: StoredColumns {
    func decoded<Value: BinaryCodable>(_ index: Int) throws(StoreError) -> Value {
        let bytes = try buffer(index)
        do { return try Value.decoded(bytes) } catch { throw .internalError("a stored \(Value.self): \(error)") }
    }

    func decodedIfPresent<Value: BinaryCodable>(_ index: Int) throws(StoreError) -> Value? {
        isNull(index) ? nil : try decoded(index) as Value
    }
}

/// A value that can be the argument of a statement.
protocol SQLValue {
    func bind(in statement: inout BoundStatement) throws
}

extension Int64: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(self) }
}

extension Int: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(Int64(self)) }
}

extension UInt64: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(bits: self) }
}

extension String: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(self) }
}

extension Identifier: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(uuid) }
}

extension PartitionID: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(Int64(value)) }
}

extension LogPosition: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(rowID) }
}

extension ByteBuffer: SQLValue {
    func bind(in statement: inout BoundStatement) throws { try statement.bind(self) }
}

extension [Cell]: SQLValue {
    func bind(in statement: inout BoundStatement) throws {
        for cell in self {
            switch cell {
            case .integer(let integer): try statement.bind(integer)
            case .text(let text): try statement.bind(text)
            case .uuid(let uuid): try statement.bind(uuid)
            case .blob(let bytes): try statement.bind(bytes)
            }
        }
    }
}

extension Optional: SQLValue where Wrapped: SQLValue {
    func bind(in statement: inout BoundStatement) throws {
        if let self { try self.bind(in: &statement) } else { statement.bindNull() }
    }
}
