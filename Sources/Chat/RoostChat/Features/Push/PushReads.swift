package import NIOCore
package import RoostCore
internal import RoostModel

/// Returns the partition's push key and whether push is on. The result is nil until the partition has been given a key.
package struct PushSetupRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 104 }

    package func answer(in replica: ReplicaView) -> ReadStep<PushSetup?> { .answer(replica.state.pushSetup) }
}

/// Returns those of the given users who have subscribed to push notifications. Their accounts must be in the partition
/// that is asked.
package struct PushRecipientsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package init(among users: [UserID]) { self.users = users }

    static var tag: UInt8 { 105 }
    var needs: StateNeeds { .accounts(users) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[PushRecipient]> {
        .answer(users.compactMap { PushRecipient($0, in: replica) })
    }
}

/// A user, their devices that have subscribed to push notifications, and whom they have blocked.
package struct PushRecipient: Sendable, Equatable {
    package struct Device: Sendable, Equatable {
        package var id: DeviceID
        package var subscription: PushSubscription
        package init(_ id: DeviceID, _ subscription: PushSubscription) {
            self.id = id
            self.subscription = subscription
        }
    }

    package var user: UserID
    package var blocked: [UserID]
    package var devices: [Device]
}

extension PushRecipient: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        user.encode(into: &buffer)
        blocked.encode(into: &buffer)
        devices.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(user: buffer.read(), blocked: buffer.read(), devices: buffer.read())
    }
}

extension PushRecipient.Device: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        id.encode(into: &buffer)
        subscription.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(buffer.read(), buffer.read())
    }
}

/// Returns the devices that these users have recently used at the node that is asked. The node itself handles this
/// read, not a partition.
package struct ActiveDevicesRead: Sendable, Equatable, NodeRead, WireRecord {
    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    /// Each user's devices, in the order of `users`.
    package typealias Answer = [[DeviceID]]
    static var tag: UInt8 { 106 }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// Returns the partitions that must be asked to count each user's badge, the number on the app's icon. The users'
/// accounts must be in the partition that is asked.
package struct BadgeSourcesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 110 }
    var needs: StateNeeds { .accounts(users) }
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    /// Returns each user's partitions, in the order of `users`.
    package func answer(in replica: ReplicaView) -> ReadStep<[PartitionSet]> {
        .answer(users.map { replica.state.footprint(of: $0) })
    }
}
