package import RoostCore

/// A bit for each partition. Every session has some of these, so the first 64 bits need no allocation.
package struct PartitionSet: Sendable {
    private var first: UInt64 = 0
    private var rest: [UInt64] = []

    /// Contains the partitions below `count`.
    package init(count: Int = 0) {
        for number in 0..<count { self[PartitionID(UInt16(number))] = true }
    }

    package var isEmpty: Bool { first == 0 && rest.isEmpty }

    package subscript(partition: PartitionID) -> Bool {
        get {
            let (word, bit) = Self.place(of: partition)
            return word <= rest.count && (word == 0 ? first : rest[word - 1]) & bit != 0
        }
        set {
            guard newValue != self[partition] else { return }
            let (word, bit) = Self.place(of: partition)
            guard word > 0 else { return first ^= bit }
            while rest.count < word { rest.append(0) }
            rest[word - 1] ^= bit
            if !newValue, rest.allSatisfy({ $0 == 0 }) { rest = [] }
        }
    }

    private static func place(of partition: PartitionID) -> (word: Int, bit: UInt64) {
        (Int(partition.value / 64), 1 << UInt64(partition.value % 64))
    }
}
