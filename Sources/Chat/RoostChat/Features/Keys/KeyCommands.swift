package import NIOCore
package import RoostCore

package struct SigningKey: Sendable, Equatable {
    /// The `kid` of the tokens it signs.
    package var id: String
    package var secret: ByteBuffer
    /// Microseconds since 1970.
    package var createdAt: Int64
    /// When it became active, in microseconds, or 0 if not yet. The most recently activated key signs.
    package var activeAt: Int64
    package init(id: String, secret: ByteBuffer, createdAt: Int64, activeAt: Int64 = 0) {
        (self.id, self.secret, self.createdAt, self.activeAt) = (id, secret, createdAt, activeAt)
    }

    /// The key that signs: the one that was the last to become active.
    package static func signing(among keys: [SigningKey]) -> SigningKey? {
        keys.filter { $0.activeAt > 0 }.max { ($0.activeAt, $0.id) < ($1.activeAt, $1.id) }
    }

    /// Stable hash of which keys there are and which may sign.
    package static func digest(of keys: [SigningKey]) -> UInt64 {
        StableHash.of(keys.sorted { $0.id < $1.id }.map { "\($0.id) \($0.activeAt)\n" }.joined())
    }
}

extension SigningKey: SortedRow {
    package static let table = CheckedTable(
        6, "signing_keys", key: ["partition", "id"], values: ["secret", "created_at", "active_at"])

    package var keyCells: [Cell] { [.text(id)] }
    package var valueCells: [Cell] { [.blob(secret), .integer(createdAt), .integer(activeAt)] }
    package func precedes(_ other: Self) -> Bool { id < other.id }

    package init(columns row: some StoredColumns) throws {
        try self.init(id: row.text(1), secret: row.buffer(2), createdAt: row.integer(3), activeAt: row.integer(4))
    }
}

extension PartitionState {
    /// Sorted by id.
    package var signingKeys: [SigningKey] { resident[SigningKey.self].rows }
}

/// Proposing a key adds it. A later command activates it.
extension SigningKey: StoredCommand, WireRecord {
    package static let tag = CommandTag(8, "addSigningKey")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.secret, $0.createdAt, $0.activeAt) }, Self.init)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let answer = earlyAnswer(in: state, at: stamp) { return answer }
        var key = self
        // The first key is active at once, because there is no other to sign with.
        key.activeAt = state.signingKeys.isEmpty ? max(1, createdAt) : 0
        state.resident[SigningKey.self].write(key, into: &output)
        output.signingKeysChanged = true
        return .done
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        guard state.partition == 0 else { return .rejected(.invalid) }
        if let present = state.signingKeys.first(where: { $0.id == id }) {
            return present.secret == secret ? .done : .rejected(.conflict)
        }
        return state.signingKeys.count >= state.limits.signingKeys ? .rejected(.limitExceeded) : nil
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

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var key = state.signingKeys.first(where: { $0.id == id }) else { return .rejected(.unknownKey) }
        guard key.activeAt == 0 else { return .done }
        // The key that became active last signs, so this time must not go back.
        let latest = state.areStampsAhead ? SigningKey.signing(among: state.signingKeys)?.activeAt ?? 0 : 0
        key.activeAt = max(state.time(at: stamp), latest &+ 1)
        state.resident[SigningKey.self].write(key, into: &output)
        output.signingKeysChanged = true
        return .done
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

    /// The one that signs stays: without it nobody could log in.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let key = state.signingKeys.first(where: { $0.id == id }) else { return .rejected(.unknownKey) }
        guard SigningKey.signing(among: state.signingKeys)?.id != id else { return .rejected(.notAllowed) }
        state.resident[SigningKey.self].delete(key, into: &output)
        output.signingKeysChanged = true
        return .done
    }
}
