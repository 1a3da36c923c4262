package import NIOCore
package import RoostCore

/// Asks a node which terms its replicas of these partitions are in, to prove their leaders' answers (decision 0047).
package struct TestimoniesRead: Sendable, Equatable, NodeRead {
    package var partitions: [PartitionID]
    package init(of partitions: [PartitionID]) { self.partitions = partitions }

    /// It has an element for each partition, which is nil if the node has no replica that knows a leader.
    package typealias Answer = [RaftTestimony?]
    static var tag: UInt8 { 190 }

    package func encode(into buffer: inout ByteBuffer) { buffer.writeArray(partitions) }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        partitions = try buffer.readArray()
    }
}
