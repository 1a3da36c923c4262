package import NIOCore
package import RoostCore
internal import RoostModel

package struct SigningKey: Sendable, Equatable {
    /// The `kid` of the tokens it signs.
    package var id: String
    package var secret: ByteBuffer
    /// Microseconds since 1970.
    package var createdAt: Int64
    /// When it became active, in microseconds, or 0 if not yet. The most recently activated key signs.
    package var activeAt: Int64
    package init(id: String, secret: ByteBuffer, createdAt: Int64, activeAt: Int64 = 0) {
        self.id = id
        self.secret = secret
        self.createdAt = createdAt
        self.activeAt = activeAt
    }
}

extension SigningKey {
    /// The key that signs: the one that was the last to become active.
    package static func signing(among keys: [SigningKey]) -> SigningKey? {
        keys.filter { $0.activeAt > 0 }.max { ($0.activeAt, $0.id) < ($1.activeAt, $1.id) }
    }

    /// Stable hash of which keys there are and which may sign.
    package static func digest(of keys: [SigningKey]) -> UInt64 {
        StableHash.of(keys.sorted { $0.id < $1.id }.map { "\($0.id) \($0.activeAt)\n" }.joined())
    }
}

/// Proposing a key adds it. A later command activates it.
extension SigningKey: StoredCommand, WireRecord {
    package static let tag = CommandTag(8, "addSigningKey")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.secret, $0.createdAt, $0.activeAt) }, Self.init)
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.addSigningKey(self, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.answer(toAdding: self)
    }
}

/// Every node alive has the key, so it may sign.
package struct ActivateSigningKeyCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var id: String
    package init(id: String) { self.id = id }

    package static let tag = CommandTag(19, "activateSigningKey")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> { FieldList({ $0.id }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.activateSigningKey(id, at: stamp, into: &output)
    }
}

/// What it has signed is refused from now on.
package struct RemoveSigningKeyCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var id: String
    package init(id: String) { self.id = id }

    package static let tag = CommandTag(20, "removeSigningKey")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> { FieldList({ $0.id }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.removeSigningKey(id, into: &output)
    }
}
