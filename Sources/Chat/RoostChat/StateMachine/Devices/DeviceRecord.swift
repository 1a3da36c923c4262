package import NIOCore
package import RoostCore

/// What the partition of a user's account stores about one of their devices.
package struct DeviceRecord: Sendable, Equatable, WireValue {
    package var user: UserID
    package var device: DeviceID
    /// Messages that were sent before this time are not delivered to the device. It is in microseconds since 1970.
    package var startAt: Int64
    /// When the device was registered, in microseconds since 1970 by the log's timestamps.
    package var createdAt: Int64
    /// When the log last recorded that the device was connected, in microseconds since 1970 by the log's timestamps.
    package var seenAt: Int64
    /// The tokens that the device has used. Only the replicas of the user's partition know them, because they are left
    /// out when the record is sent to another node.
    package var tokens: DeviceTokens
    /// The device's subscription to push notifications. It is not sent to other nodes with the record either.
    package var push: PushSubscription?
    /// How the device was added, if another device of the user has linked it. Only `DeviceOriginsRead` sends this to
    /// other nodes.
    package var origin: DeviceOrigin?
    /// If `seenAt` is not given, it is set to `createdAt`.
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

    /// Ends the push subscription, which must not continue without a valid token.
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

/// The column `tokens`. A device's origin is stored in it after the tokens, because a further column would change the
/// checksum of every row.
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

/// A device, and when it was last seen.
package struct DeviceSighting: Sendable, Equatable, WireRecord {
    package var user: UserID
    package var device: DeviceID
    /// When the device was last seen, in microseconds since 1970. `ForgetDevicesCommand` keeps a device that has been
    /// seen after this time, so with `Int64.max` it always removes the device.
    package var seenAt: Int64
    package init(user: UserID, device: DeviceID, seenAt: Int64) {
        self.user = user
        self.device = device
        self.seenAt = seenAt
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device, $0.seenAt) }, Self.init) }
}
