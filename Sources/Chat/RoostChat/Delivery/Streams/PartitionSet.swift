package import NIOCore
package import RoostCore

/// A bit for each partition. Every session has some of these, so the first 64 bits need no allocation.
package struct PartitionSet: Sendable, Equatable {
    private var first: UInt64 = 0
    /// The last one is never 0.
    private var rest: [UInt64] = []

    /// Contains the partitions below `count`.
    package init(count: Int = 0) {
        for number in 0..<count { self[PartitionID(UInt16(number))] = true }
    }

    package init(_ partitions: some Sequence<PartitionID>) {
        for partition in partitions { self[partition] = true }
    }

    package var isEmpty: Bool { first == 0 && rest.isEmpty }

    /// Ascending.
    package var all: [PartitionID] {
        var found: [PartitionID] = []
        for word in 0...rest.count {
            var bits = word == 0 ? first : rest[word - 1]
            while bits != 0 {
                found.append(PartitionID(UInt16(64 * word + bits.trailingZeroBitCount)))
                bits &= bits - 1
            }
        }
        return found
    }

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
            while rest.last == 0 { rest.removeLast() }
        }
    }

    private static func place(of partition: PartitionID) -> (word: Int, bit: UInt64) {
        (Int(partition.value / 64), 1 << UInt64(partition.value % 64))
    }
}

extension PartitionSet: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) { buffer.writeArray(all) }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        let partitions = try buffer.readArray(of: PartitionID.self)
        guard zip(partitions, partitions.dropFirst()).allSatisfy(<) else { throw .invalid("order of partitions") }
        self.init(partitions)
    }
}
