package import NIOCore
package import RoostChat
package import RoostCore

extension SQLiteStore {
    package func openSnapshot(of partition: PartitionID) throws(StoreError) -> SnapshotHeader? { nil }
    package func snapshotPiece(_ number: UInt32, of snapshot: SnapshotHeader) throws(StoreError) -> ByteBuffer? { nil }
    package func closeSnapshot(_ snapshot: SnapshotHeader) {}
    package func base(of partition: PartitionID) throws(StoreError) -> RaftBase { RaftBase() }
    package func needsSweep(_ partition: PartitionID) throws(StoreError) -> Bool { false }
    package func entry(partition: PartitionID, index: UInt64) throws(StoreError) -> RaftEntry? {
        try entries(partition: partition, from: index, through: index, maxBytes: .max).first
    }
}
