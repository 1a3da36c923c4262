package import NIOCore
package import RoostCore
package import RoostModel

/// Returns a user's devices, or nil if there is no such user.
package struct DevicesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package init(of user: UserID) { self.user = user }

    static var tag: UInt8 { 3 }
    var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[DeviceRecord]?> {
        .answer(replica.state.account(user) == nil ? nil : replica.state.devices(of: user))
    }
}

/// Returns the tokens that each of a user's devices has used, which `DevicesRead` leaves out.
package struct DeviceTokensRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Item: Sendable, Equatable, WireRecord {
        package var device: DeviceID
        package var tokens: [TokenStamp]

        package static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.tokens) }, Self.init) }
    }

    package var user: UserID
    package init(of user: UserID) { self.user = user }

    static var tag: UInt8 { 87 }
    static var since: UInt16 { PeerFrameCodec.roost2 }
    var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Item]> {
        .answer(replica.state.devices(of: user).map { Item(device: $0.device, tokens: $0.tokens.recent) })
    }
}

/// Returns the devices of several of the partition's users, in one list.
package struct KnownDevicesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 14 }
    var needs: StateNeeds { .accounts(users) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[DeviceRecord]> {
        .answer(users.flatMap { replica.state.devices(of: $0) })
    }
}

/// Returns when the given users of the partition were last online.
package struct LastSeenRead: Sendable, Equatable, DeclaredRead {
    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 15 }
    var needs: StateNeeds { .accounts(users) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeArray(users)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        users = try buffer.read()
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserLastSeen]> {
        .answer(users.compactMap { replica.state.lastSeen(of: $0) })
    }
}

/// What the log has recorded about when a user was last online.
package struct UserLastSeen: Sendable, Equatable {
    package var user: UserID
    /// Whether the user hides that time from others.
    package var isHidden: Bool
    package var devices: [DeviceRecord]
}

extension UserLastSeen: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeFlag(isHidden)
        buffer.writeArray(devices)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(user: buffer.read(), isHidden: buffer.read(), devices: buffer.read())
    }
}

/// Admits a device's new session, and gives it a *generation*, which tells which of two sessions of a device is newer.
/// The result is nil if the device, or its use of this token, must first be recorded in the log.
package struct SessionRead: Sendable, Equatable, DeclaredRead {
    package var user: UserID
    package var device: DeviceID
    package var token: TokenStamp?
    package init(user: UserID, device: DeviceID, token: TokenStamp? = nil) {
        self.user = user
        self.device = device
        self.token = token
    }

    static var tag: UInt8 { 4 }
    var home: HomePartition { .of(user) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeDevice(device)
        buffer.writeOptional(token)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(user: buffer.read(), device: buffer.read(), token: buffer.read())
    }

    package func answer(in replica: ReplicaView) -> ReadStep<SessionGrant?> {
        guard let generation = replica.generation else { return .notLeader }
        let state = replica.state
        guard let account = state.account(user) else { return .refuse(.unknownUser) }
        guard !account.disabled else { return .refuse(.accountDisabled) }
        if let token, !account.revocations.permits(token, on: device) { return .refuse(.tokenRevoked) }
        // A new or long unseen device must be recorded first, so that it does not expire while it has a session.
        guard let record = state.devices(of: user).first(where: { $0.device == device }),
            record.seenAt >= replica.time - state.limits.sightingInterval, record.origin?.awaitsStart != true,
            token.map(record.tokens.hasNoted) ?? true
        else { return .answer(nil) }
        // Messages from before `startAt` are not delivered to the device. If a wrong clock has put that time in the
        // future, it is ignored, because delivering too much is safer than too little.
        let startAt = record.startAt.isFromWrongClock(now: replica.time) ? 0 : record.startAt
        return .answer(SessionGrant(generation: generation, role: account.role, startAt: startAt))
    }
}

package struct SessionGrant: Sendable, Equatable {
    package var generation: Generation
    package var role: AccountRole
    package var startAt: Int64
}

extension SessionGrant: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        generation.encode(into: &buffer)
        role.encode(into: &buffer)
        startAt.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(generation: buffer.read(), role: buffer.read(), startAt: buffer.read())
    }
}
