/// A kind of row of which a replica keeps all in memory. They are read when it starts, and are part of its snapshot.
package protocol ResidentRow: PartitionRow {
    /// What holds them. A `SortedRow` needs nothing of its own.
    associatedtype Contents: TableContents where Contents.Row == Self
}

package protocol TableContents: Sendable {
    associatedtype Row: TableRow
    /// From the table, in any order.
    init(_ rows: [Row])
    /// In a fixed order.
    var rows: [Row] { get }
}

/// The state that features keep in memory, by kind of row.
package struct ResidentTables: Sendable {
    private static let empty = [(any Slot)?](
        repeating: nil, count: 1 + Int(Features.rows.map { $0.table.number }.max() ?? 0))

    /// By the table's number. They are objects, so that finding one costs an index and a comparison of classes.
    private var slots = Self.empty

    package init() {}

    package subscript<Row: ResidentRow>(kind: Row.Type) -> Row.Contents {
        get { (slots[Int(Row.table.number)] as? Held<Row.Contents>)?.contents ?? Row.Contents([]) }
        _modify {
            var contents = self[kind]
            // Without a second reference, the contents are changed in place.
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
