import GRDB

/// Inserts rows into one table, many with each statement. SQLite then keeps its position in the table from one row to
/// the next, which halves the time that a small row takes.
///
/// After an error, some of the rows may have been inserted, so the transaction must be rolled back.
struct BulkInsert {
    struct Statements {
        let one: String
        let many: String

        /// Builds the statements that insert one row and `rowsPerStatement` rows.
        /// - Parameter replacing: whether a new row replaces an existing row with the same key. This has a cost: SQLite
        ///   then copies every page that a statement changes, so that it can undo that statement alone.
        init(into table: String, columns: Int, replacing: Bool = false) {
            let row = "(\(repeatElement("?", count: columns).joined(separator: ", ")))"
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

    /// Inserts `count` rows. `bind` is called with the number of each row, in order, and must bind all columns of that
    /// row.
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
