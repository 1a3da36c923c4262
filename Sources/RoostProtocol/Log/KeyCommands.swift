public import NIOCore
internal import RoostModel

public struct SigningKey: Sendable, Equatable {
    /// The `kid` of the tokens it signs.
    public var id: String
    public var secret: ByteBuffer
    /// Microseconds since 1970.
    public var createdAt: Int64
    /// When it became active, in microseconds, or 0 if not yet. The most recently activated key signs.
    public var activeAt: Int64
    public init(id: String, secret: ByteBuffer, createdAt: Int64, activeAt: Int64 = 0) {
        self.id = id
        self.secret = secret
        self.createdAt = createdAt
        self.activeAt = activeAt
    }
}

extension SigningKey {
    /// The key that signs: the one that was the last to become active.
    public static func signing(among keys: [SigningKey]) -> SigningKey? {
        keys.filter { $0.activeAt > 0 }.max { ($0.activeAt, $0.id) < ($1.activeAt, $1.id) }
    }

    /// Stable hash of which keys there are and which may sign.
    public static func digest(of keys: [SigningKey]) -> UInt64 {
        StableHash.of(keys.sorted { $0.id < $1.id }.map { "\($0.id) \($0.activeAt)\n" }.joined())
    }
}

/// Proposing a key adds it. A later command activates it.
extension SigningKey: StoredCommand, WireRecord {
    static var tag: CommandTag { .addSigningKey }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .first }
    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.secret, $0.createdAt, $0.activeAt) }, Self.init) }
}

/// Every node alive has the key, so it may sign.
public struct ActivateSigningKeyCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var id: String
    public init(id: String) { self.id = id }

    static var tag: CommandTag { .activateSigningKey }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .first }
    static var fields: some WireFields<Self> { FieldList({ $0.id }, Self.init) }
}

/// What it has signed is refused from now on.
public struct RemoveSigningKeyCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var id: String
    public init(id: String) { self.id = id }

    static var tag: CommandTag { .removeSigningKey }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .first }
    static var fields: some WireFields<Self> { FieldList({ $0.id }, Self.init) }
}
