internal import NIOCore
package import RoostCore

/// The checksum of a log row. It also travels with entries sent for a repair.
package enum EntryChecksum {
    package static func of(_ entry: RaftEntry, partition: PartitionID) -> UInt32 {
        var crc = CRC32C()
        crc.add(UInt64(bitPattern: LogPosition(partition, entry.index).rowID))
        crc.add(entry.term)
        crc.add(UInt64(entry.kind.rawValue))
        entry.payload.withUnsafeReadableBytes { crc.add($0) }
        return crc.value
    }
}
