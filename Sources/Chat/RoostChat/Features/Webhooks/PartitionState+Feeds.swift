/// How far a feed, such as a webhook, has read a partition's log.
package struct FeedCursor: Sendable, Equatable {
    package var name: String
    package var index: UInt64
    /// Nil while it runs.
    package var pauseReason: String?
}

extension FeedCursor: SortedRow {
    package static let table = CheckedTable(21, "feeds", key: ["partition", "name"], values: ["idx", "pause_reason"])

    package var keyCells: [Cell] { [.text(name)] }
    package var valueCells: [Cell] { [.bits(index), .text(pauseReason)] }
    package func precedes(_ other: Self) -> Bool { name < other.name }

    package init(columns row: some StoredColumns) throws {
        try self.init(name: row.text(1), index: row.bits(2), pauseReason: row.optionalText(3))
    }
}

extension PartitionState {
    package func feed(_ name: String) -> FeedCursor? { resident[FeedCursor.self].rows.first { $0.name == name } }
}
