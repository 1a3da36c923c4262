package import NIOCore
package import RoostCore
internal import RoostModel

/// A read of the partition that holds a user's account. It can return the user's footprint too, which is the set of
/// partitions in which they have conversations. A separate read of the footprint would have to wait for the leader to
/// prove a second time that it still leads.
package protocol HomeRead: PartitionRead {
    static var tagWithFootprint: UInt8 { get }
    var user: UserID { get }
}

extension AccountRead: HomeRead {
    package static var tagWithFootprint: UInt8 { 70 }
}

extension SessionRead: HomeRead {
    package static var tagWithFootprint: UInt8 { 71 }
}

/// Wraps a read so that its result comes with the user's footprint.
package struct WithFootprint<Read: HomeRead>: Sendable, Equatable, DeclaredRead {
    package var read: Read

    package init(_ read: Read) { self.read = read }

    static var tag: UInt8 { Read.tagWithFootprint }
    var home: HomePartition { .of(read.user) }

    package func encode(into buffer: inout ByteBuffer) { read.encode(into: &buffer) }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        read = try Read(reading: &buffer)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<HomeAnswer<Read.Answer>> {
        let footprint = replica.state.footprint(of: read.user)
        return read.answer(in: replica).then { .answer(HomeAnswer($0, footprint: footprint)) }
    }
}

/// The result of a read, together with the user's footprint.
package struct HomeAnswer<Value: Sendable & WireValue>: Sendable, WireValue {
    package var value: Value
    package var footprint: PartitionSet

    package init(_ value: Value, footprint: PartitionSet) {
        self.value = value
        self.footprint = footprint
    }

    package func encode(into buffer: inout ByteBuffer) {
        value.encode(into: &buffer)
        footprint.encode(into: &buffer)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(Value(reading: &buffer), footprint: PartitionSet(reading: &buffer))
    }
}
