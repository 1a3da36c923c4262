package import NIOCore
package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// What the cluster stores of an API key, with which an application's back end authenticates its requests.
package struct APIKey: Sendable, Equatable, WireRecord {
    /// What a key may do. Each scope includes the scopes before it.
    package enum Scope: UInt8, Sendable, Comparable, NamedCase, JSONReadable, WireTag {
        case read = 1
        case write, admin

        package static func < (a: Scope, b: Scope) -> Bool { a.rawValue < b.rawValue }
    }

    /// The most keys that a cluster can have.
    package static let capacity = 256
    /// The most earlier keys whose tokens a key keeps valid.
    private static let maxReplaced: Int = 100

    package var id: UUID128
    package var name: String
    package var scope: Scope
    /// The SHA-256 digest of the key. A key has 256 random bits, so a slow hash would add no security.
    package var hash: ByteBuffer
    /// When the key was made, in microseconds since 1970.
    package var createdAt: Int64
    /// When the key stops working. It is nil until the key has been replaced.
    package var expiresAt: Int64?
    /// The tags of the keys from which this one was rotated, oldest first. The tokens that they have minted stay valid.
    package var replaced: [UInt64] = []

    /// The number by which a token says that this key has made it.
    package var tag: UInt64 { id.low }

    package init(id: UUID128, name: String, scope: Scope, hash: ByteBuffer, createdAt: Int64, expiresAt: Int64? = nil) {
        self.id = id
        self.name = name
        self.scope = scope
        self.hash = hash
        self.createdAt = createdAt
        self.expiresAt = expiresAt
    }

    package func isValid(at time: Int64) -> Bool { time < expiresAt ?? .max }

    /// Takes over the tokens of the key that this one replaces.
    package mutating func succeed(_ old: APIKey) { replaced = (old.replaced + [old.tag]).suffix(Self.maxReplaced) }

    package static var fields: some WireFields<Self> {
        FieldList({
            (
                $0.id, $0.name, $0.scope, $0.hash, $0.createdAt,
                Widened($0.expiresAt, $0.replaced.isEmpty ? nil : $0.replaced)
            )
        }) {
            var key = Self(id: $0, name: $1, scope: $2, hash: $3, createdAt: $4, expiresAt: $5.first)
            key.replaced = $5.second ?? []
            return key
        }
    }
}

/// Creates a key, revokes one, or does both at once, which is a rotation.
package struct ChangeAPIKeysCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var added: APIKey?
    package var ended: UUID128?
    /// For how long the ended key still works.
    package var graceSeconds: UInt32

    package init(add added: APIKey? = nil, end ended: UUID128? = nil, graceSeconds: UInt32 = 0) {
        self.added = added
        self.ended = ended
        self.graceSeconds = graceSeconds
    }

    package static let tag = CommandTag(30, "changeAPIKeys")
    package static var needsIdentity: Bool { true }
    package var neededVersion: UInt16 { added?.replaced.isEmpty == false ? PeerFrameCodec.roost2 : Self.since }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> { FieldList({ ($0.added, $0.ended, $0.graceSeconds) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard state.partition == 0 else { return .rejected(.invalid) }
        let now = state.time(at: stamp)
        var keys = state.apiKeys
        if let ended {
            guard let index = keys.firstIndex(where: { $0.id == ended }) else { return .rejected(.unknownKey) }
            keys[index].expiresAt = min(keys[index].expiresAt ?? .max, now &+ Int64(graceSeconds) * 1_000_000)
        }
        if let added {
            keys.append(added)
        } else if let ended {
            // A key that is revoked during its grace period takes its tokens with it.
            for index in keys.indices { keys[index].replaced.removeAll { $0 == ended.low } }
        }
        keys.removeAll { !$0.isValid(at: now) }
        guard keys.count <= APIKey.capacity else { return .rejected(.limitExceeded) }
        state.resident[APIKeyList.self].write(APIKeyList(keys: keys), into: &output)
        return .done
    }
}

/// The row that stores all API keys. One row is enough, because they are few and change rarely.
struct APIKeyList: SortedRow, WireRecord, BinaryCodable {
    var keys: [APIKey]

    static let table = CheckedTable(7, "api_keys", key: ["partition"], values: ["list"])
    static var fields: some WireFields<Self> { FieldList({ $0.keys }, Self.init(keys:)) }
    var keyCells: [Cell] { [] }
    var valueCells: [Cell] { [.blob(encoded)] }
    func precedes(_ other: Self) -> Bool { false }
}

extension APIKeyList {
    init(columns row: some StoredColumns) throws { self = try row.decoded(1) }
}

extension PartitionState {
    /// The cluster's API keys, oldest first. Only partition 0 has them.
    package var apiKeys: [APIKey] { resident[APIKeyList.self].rows.first?.keys ?? [] }
}
