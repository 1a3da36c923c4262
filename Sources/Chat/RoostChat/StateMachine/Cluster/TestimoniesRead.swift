package import NIOCore
package import RoostCore

/// Asks a node which Raft terms its replicas of these partitions are in. If a replica is still in the term of the
/// leader that has served a read, that helps to prove that no newer leader had been elected. RaftGroup+Witnesses.swift
/// explains why the proof holds.
package struct TestimoniesRead: Sendable, Equatable, NodeRead {
    package var partitions: [PartitionID]
    package init(of partitions: [PartitionID]) { self.partitions = partitions }

    /// One element for each partition. An element is nil unless the node has a replica of that partition which knows a
    /// leader.
    package typealias Answer = [RaftTestimony?]
    static var tag: UInt8 { 190 }

    package func encode(into buffer: inout ByteBuffer) { buffer.writeArray(partitions) }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        partitions = try buffer.readArray()
    }
}
