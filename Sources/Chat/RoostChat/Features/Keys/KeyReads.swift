package import RoostCore

/// Reads the keys with which the cluster signs tokens.
package struct SigningKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 9 }
    var home: HomePartition { .first }

    package func answer(in replica: ReplicaView) -> ReadStep<[SigningKey]> { .answer(replica.state.signingKeys) }
}

/// Reads the API keys with which applications' back ends authenticate.
package struct APIKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 88 }
    var home: HomePartition { .first }

    package func answer(in replica: ReplicaView) -> ReadStep<[APIKey]> { .answer(replica.state.apiKeys) }
}

/// Asks a node whether its signing keys have this digest. If they do not, the node fetches the current keys.
package struct KeysHeldRead: Sendable, Equatable, NodeRead, WireRecord {
    package var digest: UInt64
    package init(digest: UInt64) { self.digest = digest }

    package typealias Answer = Bool
    static var tag: UInt8 { 24 }
    package static var fields: some WireFields<Self> { FieldList({ WireWord($0.digest) }) { Self(digest: $0.value) } }
}
