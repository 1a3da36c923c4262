internal import RoostCore

/// Partition and index of a log entry in one integer, so that it can be the rowid of `log_index`.
struct LogPosition: Equatable {
    /// An index has 47 bits: a million entries a second for four years.
    static let indexBits: Int64 = 47
    static let maxIndex: UInt64 = 1 << 47 - 1

    let rowID: Int64

    /// Larger indexes are clamped to `maxIndex`, which is never used.
    init(_ partition: PartitionID, _ index: UInt64) {
        rowID = Int64(partition.value) << Self.indexBits | Int64(min(index, Self.maxIndex))
    }

    init(rowID: Int64) { self.rowID = rowID }

    var partition: PartitionID { PartitionID(UInt16(truncatingIfNeeded: rowID >> Self.indexBits)) }
    var index: UInt64 { UInt64(bitPattern: rowID) & Self.maxIndex }
}
