package import RoostCore

package enum StoreError: Error, Sendable, Equatable {
    /// The disk is full or read-only. Nothing was written, and a retry may succeed.
    case full(String)
    /// A row of the log is damaged or missing. Other replicas have it.
    case damagedEntry(LogDamage)
    /// A state row is damaged; replaying the partition's log rebuilds it. The partition is nil if unknown.
    case damagedState(PartitionID?, String)
    /// The file is not a valid database, or a row that exists nowhere else is damaged. No replica can repair this.
    case corrupt(String)
    /// An impossible result with no evidence of disk damage, so a bug. The call fails and the database is left alone.
    case internalError(String)
    /// Any other failure of a write or sync: what is on disk is unknown.
    case failed(String)

    package var isFull: Bool { if case .full = self { true } else { false } }
}

/// Where a log is damaged.
package struct LogDamage: Sendable, Equatable, Hashable, CustomStringConvertible {
    package enum Kind: Sendable { case checksum, missing }
    package var partition: PartitionID
    package var index: UInt64
    package var kind: Kind
    package init(_ partition: PartitionID, _ index: UInt64, _ kind: Kind) {
        (self.partition, self.index, self.kind) = (partition, index, kind)
    }

    package var description: String {
        let what =
            switch kind {
            case .checksum: "the row's checksum does not match"
            case .missing: "the row is missing"
            }
        return "partition \(partition), index \(index): \(what)"
    }
}
