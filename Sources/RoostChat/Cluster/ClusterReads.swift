package import NIOCore
package import RoostCore
internal import RoostModel

package struct SigningKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    package typealias Answer = [SigningKey]
    static var tag: UInt8 { 9 }
    var home: HomePartition { .first }
    package var request: ReadRequest { .signingKeys(self) }
}

package struct APIKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    package typealias Answer = [APIKey]
    static var tag: UInt8 { 88 }
    var home: HomePartition { .first }
    package var request: ReadRequest { .apiKeys(self) }
}

/// Asks a node whether it has exactly these signing keys. If not, it fetches them.
package struct KeysHeldRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var digest: UInt64
    package init(digest: UInt64) { self.digest = digest }

    package typealias Answer = Bool
    static var tag: UInt8 { 24 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .keysHeld(self) }
    package static var fields: some WireFields<Self> { FieldList({ WireWord($0.digest) }) { Self(digest: $0.value) } }
}

/// Asks a node for its status report.
package struct NodeStatusRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    package typealias Answer = ByteBuffer
    static var tag: UInt8 { 33 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .nodeStatus(self) }
}

package struct RingRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    package typealias Answer = Ring?
    static var tag: UInt8 { 21 }
    var home: HomePartition { .first }
    package var request: ReadRequest { .ring(self) }
}

/// The nodes that vote in the partition's group.
package struct VotersRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    package typealias Answer = [NodeID]
    static var tag: UInt8 { 22 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .voters(self) }
}

/// Asks any replica, leader or not, about its own copy of an entry.
package struct ReplicaRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var index: UInt64
    package init(index: UInt64) { self.index = index }

    package typealias Answer = ReplicaStatus
    static var tag: UInt8 { 20 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .replica(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.index }, Self.init) }
}

/// What one replica has of an entry.
package struct ReplicaStatus: Sendable, Equatable, WireRecord {
    /// Of the entry at the index asked for, if one is synced there.
    package var term: UInt64?
    /// When it was synced, by the replica's wall clock: microseconds since 1970, or up to a second later. Nil if no
    /// entry is, or its time was not recorded.
    package var syncedAt: Int64?
    package var lastIndex: UInt64
    package var appliedIndex: UInt64
    package init(term: UInt64?, syncedAt: Int64?, lastIndex: UInt64, appliedIndex: UInt64) {
        self.term = term
        self.syncedAt = syncedAt
        self.lastIndex = lastIndex
        self.appliedIndex = appliedIndex
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.term, $0.syncedAt, $0.lastIndex, $0.appliedIndex) }, Self.init)
    }
}
