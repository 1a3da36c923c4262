package import NIOCore

/// The index and term of the newest Raft configuration entry that a replica knows to be committed, and the members that
/// are in force at that replica. The members may be one change ahead of that entry, because a configuration is in force
/// before it is committed.
package struct CommittedConfiguration: Sendable, Equatable {
    package var partition: PartitionID
    package var index: UInt64
    package var term: UInt64
    package var voters: [RaftPeer]
    package var tombstones: [RaftPeer]

    package init(partition: PartitionID, index: UInt64, term: UInt64, voters: [RaftPeer], tombstones: [RaftPeer]) {
        self.partition = partition
        self.index = index
        self.term = term
        self.voters = voters
        self.tombstones = tombstones
    }

    /// Whether changes of membership can have led from `earlier` to this configuration. A removed voter is always
    /// listed in `tombstones`, and stays there.
    package func follows(_ earlier: RaftConfiguration) -> Bool {
        earlier.voters.allSatisfy { voters.contains($0) || tombstones.contains($0) }
            && Set(earlier.tombstones).isSubset(of: tombstones)
    }
}

extension CommittedConfiguration: WireValue {
    package func encode(into buffer: inout ByteBuffer) { buffer.write(partition, index, term, voters, tombstones) }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            partition: try buffer.read(), index: try buffer.read(), term: try buffer.read(), voters: try buffer.read(),
            tombstones: try buffer.read())
    }
}
