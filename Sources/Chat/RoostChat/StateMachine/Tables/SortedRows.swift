/// A kind of row whose whole table is kept in memory, as a sorted list.
package protocol SortedRow: ResidentRow {
    associatedtype Contents = SortedRows<Self>

    /// Whether this row sorts before `other`. If two rows have the same key, neither precedes the other.
    func precedes(_ other: Self) -> Bool
}

/// The rows of a table, sorted in memory. Each change also adds the matching change of the stored table to `output`.
package struct SortedRows<Row: SortedRow>: TableContents {
    package private(set) var rows: [Row]

    package init(_ rows: [Row]) { self.rows = rows.sorted { $0.precedes($1) } }

    func contains(_ row: Row) -> Bool { place(of: row).isTaken }

    /// Returns the row with this key, if there is one.
    /// - Parameter sortKey: returns the value by which `precedes` compares rows.
    func row<Key: Comparable>(_ key: Key, by sortKey: (Row) -> Key) -> Row? {
        rows[rows.lowerBound { sortKey($0) < key }...].first.flatMap { sortKey($0) == key ? $0 : nil }
    }

    /// Adds a row, or replaces the row with the same key. Nothing is written if an equal row is there already.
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
