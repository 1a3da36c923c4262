internal import NIOCore
package import RoostCore

/// Computes the checksum of a row of the log. The checksum also accompanies entries that are sent to another node to
/// repair its log.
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
