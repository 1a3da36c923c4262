package import NIOCore
package import RoostCore
package import RoostProtocol

/// A token as the log knows it.
package struct TokenStamp: Sendable, Equatable, WireValue {
    /// Its `jti`. A renewed token has the id of the token from which it was made, so that the two end together.
    package var id: UUID128
    /// The account's generation when it was issued: what is revoked later has a higher one.
    package var generation: UInt64
    /// UNIX seconds.
    package var expires: Int64
    package init(id: UUID128, generation: UInt64, expires: Int64) {
        (self.id, self.generation, self.expires) = (id, generation, expires)
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeUUID(id)
        buffer.writeVarint(generation)
        expires.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(id: buffer.read(), generation: buffer.read(), expires: buffer.read())
    }
}

/// An account's revoked tokens. It does not rely on clocks: each revocation starts a generation, and a token carries
/// the generation in which it was issued.
package struct TokenRevocations: Sendable, Equatable {
    /// Tokens, and devices, that are remembered one by one; beyond it everything as old as the oldest is refused.
    package static let capacity = 64

    package struct Device: Sendable, Equatable, WireRecord {
        package var device: DeviceID
        /// Tokens of earlier generations are not valid for this device.
        package var generation: UInt64
        package static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.generation) }, Self.init) }
    }

    /// The generation of newly issued tokens.
    package private(set) var generation: UInt64 = 0
    /// Tokens of earlier generations are refused.
    package private(set) var floor: UInt64 = 0
    /// Ascending by generation.
    package private(set) var tokens: [TokenStamp] = []
    /// Ascending by generation.
    package private(set) var devices: [Device] = []
    /// This one token is valid although it is below the floor.
    package private(set) var spared: UUID128?

    package init() {}

    /// For an account whose generation is lost. No generation is higher than the time in microseconds.
    package init(ofAllBefore time: Int64) {
        skip(to: UInt64(clamping: time))
        revokeAll()
    }

    package var isEmpty: Bool { generation == 0 }

    /// - Parameter device: the device that presents the token.
    package func permits(_ token: TokenStamp, on device: DeviceID?) -> Bool {
        guard token.generation >= floor || token.id == spared, !tokens.contains(where: { $0.id == token.id }) else {
            return false
        }
        guard let device, let removed = devices.first(where: { $0.device == device }) else { return true }
        return token.generation >= removed.generation
    }

    /// Returns why the token is refused, or nil if it is permitted.
    package func reason(against token: TokenStamp, on device: DeviceID?) -> SignOutReason? {
        guard !permits(token, on: device) else { return nil }
        return devices.contains { $0.device == device && token.generation < $0.generation } ? .removed : .revoked
    }

    /// - Parameter now: UNIX seconds; what has expired by then is forgotten.
    package mutating func revoke(_ token: TokenStamp, now: Int64) {
        begin(now)
        refuse(token, now)
        settle()
    }

    /// Generations only have to grow, so some may be skipped.
    mutating func skip(to generation: UInt64) { self.generation = max(self.generation, generation) }

    /// All tokens issued so far.
    package mutating func revokeAll(sparing token: UUID128? = nil) {
        generation += 1
        // A revoked token from a provider whose clock is ahead is above the floor, and must stay on the list.
        raise(to: generation)
        spared = token
    }

    /// Revokes the device's own tokens, and bars all other existing tokens from using its id.
    package mutating func remove(_ device: DeviceID, _ used: DeviceTokens, keeping kept: UUID128?, now: Int64) {
        begin(now)
        devices.removeAll { $0.device == device }
        devices.append(Device(device: device, generation: generation))
        for token in used.recent where token.id != kept { refuse(token, now) }
        // Some of its tokens are no longer known, so revoke all.
        if used.forgottenUntil > now { raise(to: generation) }
        settle()
    }

    private mutating func begin(_ now: Int64) {
        generation += 1
        tokens.removeAll { $0.expires <= now }
    }

    private mutating func refuse(_ token: TokenStamp, _ now: Int64) {
        if token.id == spared { spared = nil }
        guard token.expires > now, token.generation >= floor else { return }
        var token = token
        if let known = tokens.first(where: { $0.id == token.id }) {
            guard known.expires < token.expires || known.generation < token.generation else { return }
            // The entry must outlast every renewal that shares the id.
            token.expires = max(token.expires, known.expires)
            token.generation = max(token.generation, known.generation)
            tokens.removeAll { $0.id == token.id }
        }
        let place = tokens.firstIndex { $0.generation > token.generation } ?? tokens.endIndex
        tokens.insert(token, at: place)
    }

    private mutating func settle() {
        while tokens.count > Self.capacity { raise(to: tokens[0].generation + 1) }
        while devices.count > Self.capacity { raise(to: devices[0].generation) }
        generation = max(generation, floor)
    }

    private mutating func raise(to generation: UInt64) {
        floor = max(floor, generation)
        spared = nil
        let lowest = floor
        tokens.removeAll { $0.generation < lowest }
        devices.removeAll { $0.generation <= lowest }
    }
}

/// The tokens that a device has used, so that removing it can revoke them.
package struct DeviceTokens: Sendable, Equatable {
    /// The most tokens that are remembered. If the device has used more, removing it ends all tokens of its user.
    package static let capacity = 16

    /// Oldest first.
    package private(set) var recent: [TokenStamp] = []
    /// When the last token dropped from `recent` expires, in UNIX seconds.
    package private(set) var forgottenUntil: Int64 = 0

    package init() {}

    package var isEmpty: Bool { recent.isEmpty && forgottenUntil == 0 }

    package func contains(_ id: UUID128) -> Bool { recent.contains { $0.id == id } }

    /// Whether the token, or a later renewal of it, has been noted.
    func hasNoted(_ token: TokenStamp) -> Bool { recent.contains { $0.id == token.id && $0.expires >= token.expires } }

    /// False if it was known. `now` in UNIX seconds.
    package mutating func note(_ token: TokenStamp, now: Int64) -> Bool {
        guard !hasNoted(token) else { return false }
        recent.removeAll { $0.id == token.id }
        recent.removeAll { $0.expires <= now }
        if forgottenUntil <= now { forgottenUntil = 0 }
        recent.append(token)
        while recent.count > Self.capacity { forgottenUntil = max(forgottenUntil, recent.removeFirst().expires) }
        return true
    }
}

/// What to revoke.
package enum TokenRevocation: Sendable, Equatable {
    case token(TokenStamp)
    /// A device with its session, tokens and cursors. `keeping` spares the caller's token if the device shares it.
    case device(DeviceID, keeping: UUID128?)
    case all
}

/// What a node has to know to end sessions of a user.
package struct UserRevocations: FrameItem, Sendable, Equatable, WireRecord {
    package var user: UserID
    package var revocations: TokenRevocations

    static var tag: UInt8 { 0x48 }
    static func frame(_ items: [Self]) -> PeerFrame { .tokensRevoked(items) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.revocations) }, Self.init) }
}

extension TokenRevocations: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        // No floor is above its generation, so these two numbers can announce the newer field.
        if let spared { buffer.write(UInt64(0), UInt64(1), spared) }
        buffer.write(generation, floor, tokens, devices)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        generation = try buffer.readVarint()
        floor = try buffer.readVarint()
        if generation == 0, floor == 1 {
            (spared, generation, floor) = try (buffer.readUUID(), buffer.readVarint(), buffer.readVarint())
        }
        tokens = try buffer.readArray()
        devices = try buffer.readArray()
        guard tokens.count <= Self.capacity, devices.count <= Self.capacity, floor <= generation else {
            throw .invalid("revocations")
        }
    }
}

extension DeviceTokens: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) { buffer.write(recent, forgottenUntil) }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        recent = try buffer.readArray()
        forgottenUntil = try buffer.readFixed()
        guard recent.count <= Self.capacity else { throw .invalid("device tokens") }
    }
}

private enum RevocationTag: UInt8, WireTag {
    case token = 1
    case device = 2
    case all = 3
}

extension TokenRevocation: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .token(let token): buffer.write(RevocationTag.token, token)
        case .device(let device, let kept): buffer.write(RevocationTag.device, device, kept)
        case .all: buffer.writeByte(RevocationTag.all.rawValue)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("revocation", as: RevocationTag.self) {
        case .token: self = .token(try TokenStamp(reading: &buffer))
        case .device: self = .device(try buffer.read(), keeping: try buffer.read())
        case .all: self = .all
        }
    }
}
