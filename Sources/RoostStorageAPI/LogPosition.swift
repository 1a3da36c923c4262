package import RoostCore

/// Partition and index of a log entry in one integer, so that it can be the rowid of `log_index`.
package struct LogPosition: Equatable {
    /// An index has 47 bits: a million entries a second for four years.
    package static let indexBits: Int64 = 47
    package static let maxIndex: UInt64 = 1 << 47 - 1

    package let rowID: Int64

    /// Larger indexes are clamped to `maxIndex`, which is never used.
    package init(_ partition: PartitionID, _ index: UInt64) {
        rowID = Int64(partition.value) << Self.indexBits | Int64(min(index, Self.maxIndex))
    }

    package init(rowID: Int64) { self.rowID = rowID }

    package var partition: PartitionID { PartitionID(UInt16(truncatingIfNeeded: rowID >> Self.indexBits)) }
    package var index: UInt64 { UInt64(bitPattern: rowID) & Self.maxIndex }
}
