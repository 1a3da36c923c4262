public import NIOCore
public import RoostModel

/// A token as the log knows it.
public struct TokenStamp: Sendable, Equatable, WireRecord {
    /// Its `jti`.
    public var id: UUID128
    /// The account's generation when it was issued: what is revoked later has a higher one.
    public var generation: UInt64
    /// UNIX seconds.
    public var expires: Int64
    public init(id: UUID128, generation: UInt64, expires: Int64) {
        self.id = id
        self.generation = generation
        self.expires = expires
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.generation, $0.expires) }, Self.init) }
}

/// An account's revoked tokens. It does not rely on clocks: each revocation starts a generation, and a token carries
/// the generation in which it was issued.
public struct TokenRevocations: Sendable, Equatable {
    /// Tokens, and devices, that are remembered one by one; beyond it everything as old as the oldest is refused.
    public static let capacity = 64

    public struct Device: Sendable, Equatable {
        public var device: DeviceID
        /// Tokens of earlier generations are not valid for this device.
        public var generation: UInt64
    }

    /// The generation of newly issued tokens.
    public private(set) var generation: UInt64 = 0
    /// Tokens of earlier generations are refused.
    public private(set) var floor: UInt64 = 0
    /// Ascending by generation.
    public private(set) var tokens: [TokenStamp] = []
    /// Ascending by generation.
    public private(set) var devices: [Device] = []

    public init() {}

    public var isEmpty: Bool { generation == 0 }

    /// - Parameter device: the device that presents the token.
    public func permits(_ token: TokenStamp, on device: DeviceID?) -> Bool {
        guard token.generation >= floor, !tokens.contains(where: { $0.id == token.id }) else { return false }
        guard let device, let removed = devices.first(where: { $0.device == device }) else { return true }
        return token.generation >= removed.generation
    }

    /// - Parameter now: UNIX seconds; what has expired by then is forgotten.
    public mutating func revoke(_ token: TokenStamp, now: Int64) {
        begin(now)
        refuse(token, now)
        settle()
    }

    /// Generations only have to grow, so some may be skipped.
    mutating func skip(to generation: UInt64) { self.generation = max(self.generation, generation) }

    /// All tokens issued so far.
    public mutating func revokeAll() {
        generation += 1
        // A revoked token from a provider whose clock is ahead is above the floor, and must stay on the list.
        raise(to: generation)
    }

    /// Revokes the device's own tokens, and bars all other existing tokens from using its id.
    public mutating func remove(_ device: DeviceID, _ used: DeviceTokens, keeping kept: UUID128?, now: Int64) {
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
        guard token.expires > now, token.generation >= floor, !tokens.contains(where: { $0.id == token.id }) else {
            return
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
        let lowest = floor
        tokens.removeAll { $0.generation < lowest }
        devices.removeAll { $0.generation <= lowest }
    }
}

/// The tokens that a device has used, so that removing it can revoke them.
public struct DeviceTokens: Sendable, Equatable {
    public static let capacity = 16

    /// Oldest first.
    public private(set) var recent: [TokenStamp] = []
    /// When the last token dropped from `recent` expires, in UNIX seconds.
    public private(set) var forgottenUntil: Int64 = 0

    public init() {}

    public var isEmpty: Bool { recent.isEmpty && forgottenUntil == 0 }

    public func contains(_ id: UUID128) -> Bool { recent.contains { $0.id == id } }

    /// False if it was known. `now` in UNIX seconds.
    public mutating func note(_ token: TokenStamp, now: Int64) -> Bool {
        guard !contains(token.id) else { return false }
        recent.removeAll { $0.expires <= now }
        if forgottenUntil <= now { forgottenUntil = 0 }
        recent.append(token)
        while recent.count > Self.capacity { forgottenUntil = max(forgottenUntil, recent.removeFirst().expires) }
        return true
    }
}

/// What to revoke.
public enum TokenRevocation: Sendable, Equatable {
    case token(TokenStamp)
    /// A device with its session, tokens and cursors. `keeping` spares the caller's token if the device shares it.
    case device(DeviceID, keeping: UUID128?)
    case all
}

/// What a node has to know to end sessions of a user.
public struct UserRevocations: FrameItem, Sendable, Equatable, WireRecord {
    public var user: UserID
    public var revocations: TokenRevocations
    public init(user: UserID, revocations: TokenRevocations) {
        self.user = user
        self.revocations = revocations
    }

    static var tag: UInt8 { 0x48 }
    static func frame(_ items: [Self]) -> PeerFrame { .tokensRevoked(items) }
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.revocations) }, Self.init) }
}

extension TokenRevocations.Device: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.generation) }, Self.init) }
}

extension TokenRevocations: WireValue, BinaryCodable {
    public func encode(into buffer: inout ByteBuffer) { buffer.write(generation, floor, tokens, devices) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        generation = try buffer.readVarint()
        floor = try buffer.readVarint()
        tokens = try buffer.readArray()
        devices = try buffer.readArray()
        guard tokens.count <= Self.capacity, devices.count <= Self.capacity, floor <= generation else {
            throw .invalid("revocations")
        }
    }
}

extension DeviceTokens: WireValue, BinaryCodable {
    public func encode(into buffer: inout ByteBuffer) { buffer.write(recent, forgottenUntil) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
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
    func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .token(let token): buffer.write(RevocationTag.token, token)
        case .device(let device, let kept): buffer.write(RevocationTag.device, device, kept)
        case .all: buffer.writeByte(RevocationTag.all.rawValue)
        }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("revocation", as: RevocationTag.self) {
        case .token: self = .token(try TokenStamp(reading: &buffer))
        case .device: self = .device(try buffer.read(), keeping: try buffer.read())
        case .all: self = .all
        }
    }
}
