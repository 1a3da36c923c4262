package import RoostCore

package struct SigningKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 9 }
    var home: HomePartition { .first }

    package func answer(in replica: ReplicaView) -> ReadStep<[SigningKey]> { .answer(replica.state.signingKeys) }
}

package struct APIKeysRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 88 }
    var home: HomePartition { .first }

    package func answer(in replica: ReplicaView) -> ReadStep<[APIKey]> { .answer(replica.state.apiKeys) }
}

/// Asks a node whether it has exactly these signing keys. If not, it fetches them.
package struct KeysHeldRead: Sendable, Equatable, NodeRead, WireRecord {
    package var digest: UInt64
    package init(digest: UInt64) { self.digest = digest }

    package typealias Answer = Bool
    static var tag: UInt8 { 24 }
    package static var fields: some WireFields<Self> { FieldList({ WireWord($0.digest) }) { Self(digest: $0.value) } }
}
