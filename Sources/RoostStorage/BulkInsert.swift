import GRDB

/// Inserts rows into one table, many with each statement. SQLite then keeps its place in the table between them, which
/// halves the time that a small row takes.
///
/// After an error some of the rows may be there, so the transaction must be rolled back.
struct BulkInsert {
    struct Statements {
        let one: String
        let many: String

        /// - Parameter replacing: whether a row replaces the one with its key. SQLite then copies every page that a
        ///   statement changes, to be able to undo it alone.
        init(into table: String, columns: Int, replacing: Bool = false) {
            let row: String = "(\(repeatElement("?", count: columns).joined(separator: ", ")))"
            one = "INSERT OR \(replacing ? "REPLACE" : "FAIL") INTO \(table) VALUES \(row)"
            many = one + String(repeating: ", \(row)", count: rowsPerStatement - 1)
        }
    }

    static let rowsPerStatement: Int = 16

    private var one: BoundStatement
    private var many: BoundStatement

    init(_ db: Database, _ sql: Statements) throws {
        one = try BoundStatement(db, sql.one)
        many = try BoundStatement(db, sql.many)
    }

    /// Calls `bind` with the number of each row, in order. It binds all columns of that row.
    mutating func insert(count: Int, bind: (Int, inout BoundStatement) throws -> Void) throws {
        var next = 0
        func run(_ statement: inout BoundStatement, rows: Int) throws {
            while count - next >= rows {
                statement.reset()
                for row in next..<next + rows { try bind(row, &statement) }
                try statement.run()
                next += rows
            }
        }
        try run(&many, rows: Self.rowsPerStatement)
        if next > 0 { many.clearArguments() }
        try run(&one, rows: 1)
    }
}
