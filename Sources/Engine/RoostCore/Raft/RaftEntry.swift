package import NIOCore

/// A member of a Raft group: a node together with its database. A node whose database was wiped is another peer.
package struct RaftPeer: Hashable, Sendable, Comparable, WireRecord {
    package let node: NodeID
    package let store: StoreID
    package init(node: NodeID, store: StoreID) {
        self.node = node
        self.store = store
    }
    package static func < (a: RaftPeer, b: RaftPeer) -> Bool { a.node != b.node ? a.node < b.node : a.store < b.store }

    package static var fields: some WireFields<Self> { FieldList({ ($0.node, $0.store) }, Self.init) }
}

/// One entry of a partition's log.
package struct RaftEntry: Sendable, Equatable {
    package enum Kind: UInt8, Sendable {
        /// An entry without a payload, such as the one with which a leader begins its term.
        case noop = 0
        /// A command of the state machine, which Raft does not look into.
        case command = 1
        /// An encoded `RaftConfiguration`, which is in force as soon as it is appended.
        case configuration = 2
    }
    package var index: UInt64
    package var term: UInt64
    package var kind: Kind
    package var payload: ByteBuffer
    package init(index: UInt64, term: UInt64, kind: Kind, payload: ByteBuffer) {
        self.index = index
        self.term = term
        self.kind = kind
        self.payload = payload
    }

    /// The entry's approximate size in memory: the payload's whole capacity, plus the overhead of the entry, the buffer
    /// and the allocator.
    package var heldBytes: Int { payload.storageCapacity + 144 }

    /// The configuration in the payload, or nil if the entry is of another kind or cannot be decoded.
    package var configuration: RaftConfiguration? { kind == .configuration ? try? .decoded(payload) : nil }

}

extension RaftEntry: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(index)
        buffer.writeVarint(term)
        buffer.writeByte(kind.rawValue)
        buffer.writeBlob(payload)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            index: try buffer.readVarint(), term: try buffer.readVarint(), kind: try buffer.readTag("entry kind"),
            payload: try buffer.readBlob())
    }
}

/// The members of a Raft group. A new configuration changes only one member at a time.
package struct RaftConfiguration: Sendable, Equatable, WireRecord, BinaryCodable {
    package var voters: [RaftPeer]
    package var learners: [RaftPeer]
    /// The peers that were removed. They may never come back, since their disk may have forgotten a vote.
    package var tombstones: [RaftPeer]
    package init(voters: [RaftPeer], learners: [RaftPeer] = [], tombstones: [RaftPeer] = []) {
        self.voters = voters.sorted()
        self.learners = learners.sorted()
        self.tombstones = tombstones.sorted()
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.voters, $0.learners, $0.tombstones) }, Self.init)
    }
}

/// Raft's term and vote, which must be on disk before the peer sends a vote or a response.
package struct RaftHardState: Sendable, Equatable {
    package var term: UInt64
    package var vote: RaftPeer?
    package init(term: UInt64 = 0, vote: RaftPeer? = nil) {
        self.term = term
        self.vote = vote
    }
}
