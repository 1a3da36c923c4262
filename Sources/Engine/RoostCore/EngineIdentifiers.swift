@_exported import RoostBase

/// The random id that a node's database gets when it is created. A node that has lost its disk comes back with another
/// id.
public struct StoreID: Hashable, Sendable, Comparable, CustomStringConvertible {
    public let value: UInt64
    public init(_ value: UInt64) { self.value = value }
    public static func < (a: StoreID, b: StoreID) -> Bool { a.value < b.value }
    public var description: String { value.paddedHex }
}

/// Identifies one run of a node. The value is the stored epoch plus one, or the time in UNIX seconds if that is higher.
/// It is synced to disk at start-up, before the node sends anything.
public typealias Epoch = UInt64

/// Identifies a partition, which is one of the cluster's replicated logs. Partitions are numbered from 0.
public struct PartitionID: Hashable, Sendable, Comparable, CustomStringConvertible, ExpressibleByIntegerLiteral {
    public let value: UInt16
    public init(_ value: UInt16) { self.value = value }
    public init(integerLiteral value: UInt16) { self.value = value }
    public static func < (a: PartitionID, b: PartitionID) -> Bool { a.value < b.value }
    public var description: String { String(value) }
    public func _rawHashValue(seed: Int) -> Int { TableHash.of(UInt64(value), seed: seed) }

    /// Finds the partition that a UUID belongs to in a cluster with `count` partitions. The hash function never
    /// changes.
    public init(of uuid: UUID128, count: Int) {
        self.init(UInt16(StableHash.of(uuid) % UInt64(max(1, count))))
    }
}

/// Tells which of two sessions of a device is newer. The leader of the user's partition assigns generations, and no
/// clock is involved.
public struct Generation: Hashable, Sendable, Comparable {
    public let term: UInt64
    public let count: UInt64
    public init(term: UInt64, count: UInt64) {
        self.term = term
        self.count = count
    }
    public static func < (a: Generation, b: Generation) -> Bool {
        a.term != b.term ? a.term < b.term : a.count < b.count
    }
}
