public import NIOCore
public import RoostModel

/// A Raft peer is a node together with the database it has: a wiped node is another peer.
public struct RaftPeer: Hashable, Sendable, Comparable, WireRecord {
    public let node: NodeID
    public let store: StoreID
    public init(node: NodeID, store: StoreID) {
        self.node = node
        self.store = store
    }
    public static func < (a: RaftPeer, b: RaftPeer) -> Bool { a.node != b.node ? a.node < b.node : a.store < b.store }

    static var fields: some WireFields<Self> { FieldList({ ($0.node, $0.store) }, Self.init) }
}

/// One entry of a partition's log.
public struct RaftEntry: Sendable, Equatable {
    public enum Kind: UInt8, Sendable {
        /// At the start of a term; no payload.
        case noop = 0
        /// A `StampedCommand`, encoded.
        case command = 1
        /// A `RaftConfiguration`, encoded: in force from when it is appended.
        case configuration = 2
    }
    public var index: UInt64
    public var term: UInt64
    public var kind: Kind
    public var payload: ByteBuffer
    public init(index: UInt64, term: UInt64, kind: Kind, payload: ByteBuffer) {
        self.index = index
        self.term = term
        self.kind = kind
        self.payload = payload
    }

    /// Approximate size in memory: the payload's whole capacity, plus the overhead of the entry, the buffer and the
    /// allocator.
    public var heldBytes: Int { payload.storageCapacity + 144 }

    /// The decoded payload. Nil if the entry is of another kind or cannot be decoded.
    public var stamped: StampedCommand? { kind == .command ? try? .decoded(payload) : nil }
    public var configuration: RaftConfiguration? { kind == .configuration ? try? .decoded(payload) : nil }

    /// The entry with `hash` in place of its message's type and content. Nil if there is nothing to remove.
    public func stripped(hash: UInt64) -> RaftEntry? {
        guard var stamped, let command = stamped.command.stripped(hash: hash) else { return nil }
        stamped.command = command
        return RaftEntry(index: index, term: term, kind: kind, payload: stamped.encoded)
    }
}

extension RaftEntry: WireValue, BinaryCodable {
    public func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(index)
        buffer.writeVarint(term)
        buffer.writeByte(kind.rawValue)
        buffer.writeBlob(payload)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            index: try buffer.readVarint(), term: try buffer.readVarint(), kind: try buffer.readTag("entry kind"),
            payload: try buffer.readBlob())
    }
}

/// Who belongs to a Raft group. Changed one membership at a time.
public struct RaftConfiguration: Sendable, Equatable, WireRecord, BinaryCodable {
    public var voters: [RaftPeer]
    public var learners: [RaftPeer]
    /// Peers that were removed: they never come back, since their disk may have forgotten a vote.
    public var tombstones: [RaftPeer]
    public init(voters: [RaftPeer], learners: [RaftPeer] = [], tombstones: [RaftPeer] = []) {
        self.voters = voters.sorted()
        self.learners = learners.sorted()
        self.tombstones = tombstones.sorted()
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.voters, $0.learners, $0.tombstones) }, Self.init) }
}

/// What must be on disk before a vote or an answer leaves: Raft's term and vote.
public struct RaftHardState: Sendable, Equatable {
    public var term: UInt64
    public var vote: RaftPeer?
    public init(term: UInt64 = 0, vote: RaftPeer? = nil) {
        self.term = term
        self.vote = vote
    }
}
