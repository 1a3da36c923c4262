public import NIOCore
public import RoostModel

public struct SigningKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = [SigningKey]
    static var tag: UInt8 { 9 }
    var home: HomePartition { .first }
    public var request: ReadRequest { .signingKeys(self) }
}

public struct APIKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = [APIKey]
    static var tag: UInt8 { 88 }
    var home: HomePartition { .first }
    public var request: ReadRequest { .apiKeys(self) }
}

/// Asks a node whether it has exactly these signing keys. If not, it fetches them.
public struct KeysHeldRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var digest: UInt64
    public init(digest: UInt64) { self.digest = digest }

    public typealias Answer = Bool
    static var tag: UInt8 { 24 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .keysHeld(self) }
    static var fields: some WireFields<Self> { FieldList({ WireWord($0.digest) }) { Self(digest: $0.value) } }
}

/// Asks a node for its status report.
public struct NodeStatusRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = ByteBuffer
    static var tag: UInt8 { 33 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .nodeStatus(self) }
}

public struct RingRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = Ring?
    static var tag: UInt8 { 21 }
    var home: HomePartition { .first }
    public var request: ReadRequest { .ring(self) }
}

/// The nodes that vote in the partition's group.
public struct VotersRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = [NodeID]
    static var tag: UInt8 { 22 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .voters(self) }
}

/// Asks any replica, leader or not, about its own copy of an entry.
public struct ReplicaRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var index: UInt64
    public init(index: UInt64) { self.index = index }

    public typealias Answer = ReplicaStatus
    static var tag: UInt8 { 20 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .replica(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.index }, Self.init) }
}

/// What one replica has of an entry.
public struct ReplicaStatus: Sendable, Equatable, WireRecord {
    /// Of the entry at the index asked for, if one is synced there.
    public var term: UInt64?
    /// When it was synced, by the replica's wall clock: microseconds since 1970, or up to a second later. Nil if no
    /// entry is, or its time was not recorded.
    public var syncedAt: Int64?
    public var lastIndex: UInt64
    public var appliedIndex: UInt64
    public init(term: UInt64?, syncedAt: Int64?, lastIndex: UInt64, appliedIndex: UInt64) {
        self.term = term
        self.syncedAt = syncedAt
        self.lastIndex = lastIndex
        self.appliedIndex = appliedIndex
    }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.term, $0.syncedAt, $0.lastIndex, $0.appliedIndex) }, Self.init)
    }
}
