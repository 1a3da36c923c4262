package import RoostChat
package import RoostCore

/// The last row that a scrub has checked. Tables are read in order, starting with the log.
package struct ScrubPlace: Sendable, Equatable {
    package enum Key: Sendable, Equatable {
        case integer(Int64)
        case text(String)
        case blob([UInt8])
    }

    /// 0 is the log, others are a `CheckedTable`'s number.
    package var table: UInt64
    /// The key of the last row checked. Empty at the start of a table.
    package var key: [Key]

    package init(table: UInt64, key: [Key] = []) {
        self.table = table
        self.key = key
    }

    /// The start of the partition's log.
    package init(logOf partition: PartitionID) {
        self.init(table: 0, key: [.integer(LogPosition(partition, 0).rowID)])
    }

    package static let start = ScrubPlace(table: 0)

    /// Whether the scrub has reached or passed the start of the partition's log.
    package func hasReached(_ partition: PartitionID) -> Bool {
        guard table == 0 else { return true }
        guard case .integer(let row)? = key.first else { return false }
        return row >= LogPosition(partition, 0).rowID
    }
}

/// What a step of a scrub found.
package struct ScrubStep: Sendable {
    /// Where the next one begins; nil at the end of the last table.
    package var next: ScrubPlace?
    package var rows = 0
    /// Damaged log rows.
    package var entries: [LogDamage] = []
    /// Damaged state rows: the partition, if known, and a description.
    package var states: [(partition: PartitionID?, text: String)] = []
    /// Partitions whose term and vote, or base, are damaged.
    package var hardStates: [PartitionID] = []
    /// The node's facts are damaged.
    package var isIdentityDamaged = false

    package init() {}

    package var isClean: Bool { entries.isEmpty && states.isEmpty && hardStates.isEmpty && !isIdentityDamaged }
}
