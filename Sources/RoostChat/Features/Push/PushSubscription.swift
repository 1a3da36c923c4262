package import NIOCore
package import RoostCore
package import RoostModel

/// Where a device wants its push notifications.
package struct PushSubscription: Sendable, Equatable, WireValue, BinaryCodable {
    package enum Provider: UInt8, Sendable, CaseIterable, WireTag {
        case webpush = 1
        case webhook = 2
        case apns = 3
        case fcm = 4
    }

    package var provider: Provider
    /// The endpoint's URL for Web Push. For the webhook, any text that the application understands. For APNs and FCM,
    /// the app's token.
    package var token: String
    /// For Web Push: the browser's public key, then its authentication secret. For APNs: an `APNsRegistration`.
    package var keys: ByteBuffer
    /// Whether the device is told to take a notification back once the message has been read.
    package var clears: Bool
    /// Earlier messages are not pushed. Microseconds since 1970, set by the log.
    package var since: Int64
    /// It stands in for `since` while the user is quiet.
    static let never: Int64 = .max
    /// The level of the user's account. `PushRecipient` fills it in, and it is never stored.
    package var level: NotifyLevel = .all

    package init(_ provider: Provider, token: String, keys: ByteBuffer = .init(), clears: Bool = true, since: Int64 = 0)
    {
        self.provider = provider
        self.token = token
        self.keys = keys
        self.clears = clears
        self.since = since
    }

    package func encode(into buffer: inout ByteBuffer) {
        provider.encode(into: &buffer)
        token.encode(into: &buffer)
        keys.encode(into: &buffer)
        WidenedFlag(clears, level, unless: .all).encode(into: &buffer)
        since.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(buffer.read(), token: buffer.read(), keys: buffer.read())
        let more: WidenedFlag<NotifyLevel> = try buffer.read()
        clears = more.first
        level = more.second ?? .all
        since = try buffer.read()
    }
}

/// Replaces a device's subscription. It also registers the device and the caller's token, so that signing out ends it.
package struct SubscribePushCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var registration: RegisterDeviceCommand
    package var subscription: PushSubscription
    package init(_ registration: RegisterDeviceCommand, _ subscription: PushSubscription) {
        self.registration = registration
        self.subscription = subscription
    }

    package static let tag = CommandTag(41, "subscribePush")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { registration.home }
    package var isLimited: Bool { true }
    package static var fields: some WireFields<Self> { FieldList({ ($0.registration, $0.subscription) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let user = registration.user
        let device = registration.device
        let result = registration.apply(to: &state, stamp: stamp, into: &output)
        guard result == .done, let place = state.place(of: device, of: user) else { return result }
        var subscription = subscription
        // An app that was installed again has a new device id and the old token. It would get everything twice.
        state.changeDevices(of: user, into: &output) {
            if $0.device != device, $0.push?.token == subscription.token { $0.push = nil }
        }
        var record = state.devices(of: user)[place]
        subscription.since = record.push?.since ?? stamp
        if state.areStampsAhead { subscription.since = min(subscription.since, state.time) }
        record.push = subscription
        state[user: user].devices[place] = record
        output.changes.append(.write(record))
        return .done
    }
}

package struct UnsubscribePushCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var device: DeviceID
    /// Only if the subscription still has this token: a rejection of an old one must not end its successor.
    package var token: String?
    package init(user: UserID, device: DeviceID, token: String? = nil) {
        self.user = user
        self.device = device
        self.token = token
    }

    package static let tag = CommandTag(42, "unsubscribePush")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device, $0.token) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        state.changeDevices(of: user, into: &output) {
            if $0.device == device, token == nil || token == $0.push?.token { $0.push = nil }
        }
        return .done
    }
}
