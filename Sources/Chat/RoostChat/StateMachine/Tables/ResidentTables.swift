/// A kind of row whose whole table a replica keeps in memory. The rows are read when the replica starts, and are part
/// of its snapshot.
package protocol ResidentRow: PartitionRow {
    /// The collection that holds the rows in memory. A `SortedRow` gets a sorted list by default.
    associatedtype Contents: TableContents where Contents.Row == Self
}

/// A collection that holds all rows of one table in memory.
package protocol TableContents: Sendable {
    associatedtype Row: TableRow
    /// Creates the collection from the table's rows, which may come in any order.
    init(_ rows: [Row])
    /// All rows, in a deterministic order.
    var rows: [Row] { get }
}

/// The state that features keep in memory, by kind of row.
package struct ResidentTables: Sendable {
    private static let empty = [(any Slot)?](
        repeating: nil, count: 1 + Int(Features.rows.map { $0.table.number }.max() ?? 0))

    /// The contents of each table, indexed by the table's number. Slots are objects, so that finding a table's contents
    /// costs only an array access and a comparison of classes.
    private var slots = Self.empty

    package init() {}

    package subscript<Row: ResidentRow>(kind: Row.Type) -> Row.Contents {
        get { (slots[Int(Row.table.number)] as? Held<Row.Contents>)?.contents ?? Row.Contents([]) }
        _modify {
            var contents = self[kind]
            // Emptying the slot drops the second reference, so that the contents are changed in place and not copied.
            slots[Int(Row.table.number)] = nil
            defer { slots[Int(Row.table.number)] = Held(contents) }
            yield &contents
        }
    }

    /// Replaces all rows of a kind.
    package mutating func restore<Row: ResidentRow>(_ rows: [Row]) { self[Row.self] = Row.Contents(rows) }

    fileprivate var rows: [any TableRow] { slots.flatMap { $0?.rows ?? [] } }
}

extension ResidentTables: Equatable {
    package static func == (a: Self, b: Self) -> Bool { a.rows.elementsEqual(b.rows) { $0.equals($1) } }
}

private protocol Slot: AnyObject, Sendable {
    var rows: [any TableRow] { get }
}

private final class Held<Contents: TableContents>: Slot {
    let contents: Contents
    var rows: [any TableRow] { contents.rows }

    init(_ contents: Contents) { self.contents = contents }
}
