internal import NIOCore
package import RoostCore
internal import RoostModel

package struct DeviceRecord: Sendable, Equatable, WireRecord {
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

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.device, $0.startAt, $0.createdAt, $0.seenAt) }) {
            Self(user: $0, device: $1, startAt: $2, createdAt: $3, seenAt: $4)
        }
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

/// Records a new device, or a new token for a known one.
package struct RegisterDeviceCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var device: DeviceID
    /// Messages sent before (HLC microseconds) are not for it; 0 for all.
    package var startAt: Int64
    package var token: TokenStamp?
    package init(user: UserID, device: DeviceID, startAt: Int64, token: TokenStamp? = nil) {
        self.user = user
        self.device = device
        self.startAt = startAt
        self.token = token
    }

    package static let tag = CommandTag(4, "registerDevice")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package var isLimited: Bool { true }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.device, $0.startAt, $0.token) }, Self.init)
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.registerDevice(self, at: stamp, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.refusal(ofRegistering: self, at: now)
    }
}

/// Devices with a session: they have been seen at the time of the entry.
package struct SeeDevicesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var devices: [DeviceSighting]
    package init(_ devices: [DeviceSighting]) { self.devices = devices }

    package static let tag = CommandTag(9, "seeDevices")
    package var home: HomePartition { devices.first.map { .of($0.user) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.devices }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.seeDevices(devices, at: stamp, into: &output)
        return .done
    }
}

/// Removes devices, unless they have been seen since.
package struct ForgetDevicesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var devices: [DeviceSighting]
    package init(_ devices: [DeviceSighting]) { self.devices = devices }

    package static let tag = CommandTag(10, "forgetDevices")
    package var home: HomePartition { devices.first.map { .of($0.user) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.devices }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.forgetDevices(devices, into: &output)
        return .done
    }
}

/// Drops the cursors of removed devices. Sent to every partition.
package struct DropCursorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var devices: [DeviceSighting]
    package init(_ devices: [DeviceSighting]) { self.devices = devices }

    package static let tag = CommandTag(11, "dropCursors")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.devices }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.dropCursors(of: devices, into: &output)
        return .done
    }
}
