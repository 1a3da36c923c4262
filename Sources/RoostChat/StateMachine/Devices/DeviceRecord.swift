package import NIOCore
package import RoostCore

package struct DeviceRecord: Sendable, Equatable, WireValue {
    package var user: UserID
    package var device: DeviceID
    package var startAt: Int64
    /// Microseconds since 1970, by the log.
    package var createdAt: Int64
    /// When it last appeared or had a session, as far as the log tells; microseconds since 1970, by the log.
    package var seenAt: Int64
    /// Known to the replicas of the user's partition only: not on the wire.
    package var tokens: DeviceTokens
    /// Not on the wire either.
    package var push: PushSubscription?
    /// It is set for a device that came by a link. Only `DeviceOriginsRead` puts it on the wire.
    package var origin: DeviceOrigin?
    /// `seenAt` is `createdAt` where it is not given.
    package init(
        user: UserID, device: DeviceID, startAt: Int64, createdAt: Int64, seenAt: Int64? = nil,
        tokens: DeviceTokens = .init()
    ) {
        self.user = user
        self.device = device
        self.startAt = startAt
        self.createdAt = createdAt
        self.seenAt = seenAt ?? createdAt
        self.tokens = tokens
    }

    var heapBytes: Int {
        320 + tokens.recent.count * 96 + (push?.encoded.readableBytes ?? 0) + (origin?.name.utf8.count ?? 0)
    }

    /// Ends what must not go on without a valid token.
    mutating func signOut() { push = nil }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeDevice(device)
        buffer.writeMultipleIntegers(startAt, createdAt, seenAt)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(
            user: buffer.read(), device: buffer.read(), startAt: buffer.read(), createdAt: buffer.read(),
            seenAt: buffer.read() as Int64)
    }
}

extension DeviceRecord: PartitionRow {
    package static let table = CheckedTable(
        5, "devices", key: ["partition", "user", "device"],
        values: ["start_at", "created_at", "seen_at", "tokens", "push"])

    package var keyCells: [Cell] { [.id(user), .text(device.text)] }
    package var valueCells: [Cell] {
        [
            .integer(startAt), .integer(createdAt), .integer(seenAt),
            .blob(tokens.isEmpty && origin == nil ? nil : TokensColumn(tokens: tokens, origin: origin).encoded),
            .blob(push?.encoded),
        ]
    }

    package init(columns row: some StoredColumns) throws {
        let column: TokensColumn? = try row.decodedIfPresent(6)
        try self.init(
            user: UserID(row.uuid(1)), device: DeviceID(validated: row.text(2)), startAt: row.integer(3),
            createdAt: row.integer(4), seenAt: row.integer(5), tokens: column?.tokens ?? DeviceTokens())
        origin = column?.origin
        push = try row.decodedIfPresent(7)
    }
}

/// A device's origin is stored behind its tokens, because a further column would change the checksum of every row.
private struct TokensColumn: BinaryCodable {
    var tokens: DeviceTokens
    var origin: DeviceOrigin?

    func encode(into buffer: inout ByteBuffer) {
        tokens.encode(into: &buffer)
        origin?.encode(into: &buffer)
    }
}

extension TokensColumn {
    init(decoding buffer: inout ByteBuffer) throws(PeerCodecError) {
        tokens = try DeviceTokens(reading: &buffer)
        if buffer.readableBytes > 0 { origin = try DeviceOrigin(decoding: &buffer) }
    }
}

/// A device as it was last seen.
package struct DeviceSighting: Sendable, Equatable, WireRecord {
    package var user: UserID
    package var device: DeviceID
    /// In microseconds since 1970. `forgetDevices` keeps a device seen after this; `Int64.max` always removes it.
    package var seenAt: Int64
    package init(user: UserID, device: DeviceID, seenAt: Int64) {
        self.user = user
        self.device = device
        self.seenAt = seenAt
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device, $0.seenAt) }, Self.init) }
}
