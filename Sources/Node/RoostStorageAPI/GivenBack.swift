package import NIOCore
package import RoostCore

/// A partition whose local replica was removed from its Raft group. Its data is deleted, and the node can rejoin the
/// group only under a new replica identity.
package struct GivenBack: Sendable, Equatable {
    package var partition: PartitionID
    /// The lowest number that a future replica may have (see `StoreID.replica`).
    package var number: UInt64
    /// Until its rows are gone.
    package var isBeingDeleted: Bool
    package init(partition: PartitionID, number: UInt64, isBeingDeleted: Bool) {
        (self.partition, self.number, self.isBeingDeleted) = (partition, number, isBeingDeleted)
    }

    private static let size = 5

    /// Per item: partition (2 bytes), number (2 bytes), deletion flag (1 byte).
    package static func encode(_ list: [GivenBack]) -> ByteBuffer {
        var buffer = ByteBuffer()
        for item in list {
            buffer.writeInteger(item.partition.value)
            buffer.writeInteger(UInt16(truncatingIfNeeded: item.number))
            buffer.writeInteger(item.isBeingDeleted ? 1 : 0, as: UInt8.self)
        }
        return buffer
    }

    package static func decode(_ buffer: inout ByteBuffer) -> [GivenBack]? {
        guard buffer.readableBytes % size == 0 else { return nil }
        var list: [GivenBack] = []
        while let (partition, number, flag) = buffer.readMultipleIntegers(as: (UInt16, UInt16, UInt8).self) {
            list.append(
                GivenBack(partition: PartitionID(partition), number: UInt64(number), isBeingDeleted: flag != 0))
        }
        return list
    }
}
