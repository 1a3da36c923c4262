package import NIOCore
package import RoostCore
internal import RoostModel

/// A frame that tells a node the footprints of its connected users, which are the partitions in which each of them has
/// conversations. The leader of the partition that holds their accounts sends it. The frame takes a position in that
/// leader's numbered stream to the node, as deliveries do, so that its loss shows as a gap.
package struct FootprintNews: FrameItem, Sendable, Equatable {
    package var partition: PartitionID
    package var term: UInt64
    package var position: UInt64
    package var footprints: [Footprint]

    package init(partition: PartitionID, term: UInt64, position: UInt64, footprints: [Footprint]) {
        self.partition = partition
        self.term = term
        self.position = position
        self.footprints = footprints
    }

    static var tag: UInt8 { 0x4c }
    static func frame(_ items: [Self]) -> PeerFrame { .footprints(items) }

    package func encode(into buffer: inout ByteBuffer) {
        partition.encode(into: &buffer)
        buffer.writeVarint(term)
        buffer.writeVarint(position)
        buffer.writeArray(footprints)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(partition: buffer.read(), term: buffer.read(), position: buffer.read(), footprints: buffer.read())
    }
}

extension Footprint: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        partitions.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(of: buffer.read(), buffer.read())
    }
}

extension SubscriptionTable.View {
    /// Returns the users' footprints, grouped by the nodes on which they have sessions. The result is empty until older
    /// memberships have been added to all footprints, because sessions subscribe to every partition until then.
    package func footprints(of users: [UserID], _ state: PartitionState) -> [(key: NodeID, value: [Footprint])] {
        guard state.footprintStage == .complete else { return [] }
        var found: [NodeID: [Footprint]] = [:]
        for user in users {
            for subscriber in subscribers(of: user) where found[subscriber.node]?.last?.user != user {
                found[subscriber.node, default: []].append(Footprint(of: user, state.footprint(of: user)))
            }
        }
        return found.sorted { $0.key < $1.key }
    }
}
