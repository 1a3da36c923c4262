/// A resident row that is kept in a sorted list.
package protocol SortedRow: ResidentRow {
    associatedtype Contents = SortedRows<Self>

    /// Of two rows with one key, neither precedes the other.
    func precedes(_ other: Self) -> Bool
}

/// The rows of a table. Whatever changes them here also changes the table.
package struct SortedRows<Row: SortedRow>: TableContents {
    package private(set) var rows: [Row]

    package init(_ rows: [Row]) { self.rows = rows.sorted { $0.precedes($1) } }

    func contains(_ row: Row) -> Bool { place(of: row).isTaken }

    /// - Parameter sortKey: what `precedes` compares.
    func row<Key: Comparable>(_ key: Key, by sortKey: (Row) -> Key) -> Row? {
        rows[rows.lowerBound { sortKey($0) < key }...].first.flatMap { sortKey($0) == key ? $0 : nil }
    }

    /// Replaces a row with the same key. Writes nothing if that is equal.
    mutating func write(_ row: Row, into output: inout ApplyOutput) {
        let (position, isTaken) = place(of: row)
        if isTaken, rows[position] == row { return }
        if isTaken { rows[position] = row } else { rows.insert(row, at: position) }
        output.changes.append(.write(row))
    }

    mutating func delete(_ row: Row, into output: inout ApplyOutput) {
        let (position, isTaken) = place(of: row)
        if isTaken { output.changes.append(.delete(rows.remove(at: position))) }
    }

    private func place(of row: Row) -> (position: Int, isTaken: Bool) {
        let position = rows.lowerBound { $0.precedes(row) }
        return (position, position < rows.count && !row.precedes(rows[position]))
    }
}
