public import NIOCore
public import RoostModel

/// What the cluster keeps of a key that an application's back end calls with.
public struct APIKey: Sendable, Equatable, WireRecord {
    /// Each includes those before it.
    public enum Scope: UInt8, Sendable, Comparable, NamedCase, JSONReadable {
        case read = 1
        case write, admin

        public static func < (a: Scope, b: Scope) -> Bool { a.rawValue < b.rawValue }
    }

    /// Keys of one cluster.
    public static let capacity = 256

    public var id: UUID128
    public var name: String
    public var scope: Scope
    /// SHA-256 of the key. It has 256 random bits, so a slow hash would add nothing.
    public var hash: ByteBuffer
    /// Microseconds since 1970.
    public var createdAt: Int64
    /// Set once the key has been replaced.
    public var expiresAt: Int64?

    public init(id: UUID128, name: String, scope: Scope, hash: ByteBuffer, createdAt: Int64, expiresAt: Int64? = nil) {
        self.id = id
        self.name = name
        self.scope = scope
        self.hash = hash
        self.createdAt = createdAt
        self.expiresAt = expiresAt
    }

    public func isValid(at time: Int64) -> Bool { time < expiresAt ?? .max }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.name, $0.scope, $0.hash, $0.createdAt, $0.expiresAt) }, Self.init)
    }

    /// The list as the tables have it.
    public static func encode(list: [APIKey]) -> ByteBuffer {
        var buffer = ByteBuffer()
        list.encode(into: &buffer)
        return buffer
    }

    public static func decode(list: inout ByteBuffer) throws(PeerCodecError) -> [APIKey] { try list.readWhole() }
}

extension APIKey.Scope: WireTag {}

/// Creates a key, revokes one, or does both at once, which is a rotation.
public struct ChangeAPIKeysCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var added: APIKey?
    public var ended: UUID128?
    /// For how long the ended key still works.
    public var graceSeconds: UInt32

    public init(add added: APIKey? = nil, end ended: UUID128? = nil, graceSeconds: UInt32 = 0) {
        self.added = added
        self.ended = ended
        self.graceSeconds = graceSeconds
    }

    static var tag: CommandTag { .changeAPIKeys }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .first }
    static var fields: some WireFields<Self> { FieldList({ ($0.added, $0.ended, $0.graceSeconds) }, Self.init) }
}
