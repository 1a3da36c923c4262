package import RoostCore

/// The partition and the index of a log entry in one integer, so that the pair can be the rowid of the table
/// `log_index`.
package struct LogPosition: Equatable {
    /// The bits of an index, which suffice for a million entries a second for four years.
    package static let indexBits: Int64 = 47
    package static let maxIndex: UInt64 = 1 << 47 - 1

    package let rowID: Int64

    /// Creates a position. An index that is too large is clamped to `maxIndex`, which no entry ever has.
    package init(_ partition: PartitionID, _ index: UInt64) {
        rowID = Int64(partition.value) << Self.indexBits | Int64(min(index, Self.maxIndex))
    }

    package init(rowID: Int64) { self.rowID = rowID }

    package var partition: PartitionID { PartitionID(UInt16(truncatingIfNeeded: rowID >> Self.indexBits)) }
    package var index: UInt64 { UInt64(bitPattern: rowID) & Self.maxIndex }
}
