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
    /// The endpoint's URL for Web Push, the app's token for APNs and FCM, or any text that the application understands
    /// for the webhook.
    package var token: String
    /// For Web Push, this holds the browser's public key followed by its authentication secret. For APNs, it holds an
    /// encoded `APNsRegistration`.
    package var keys: ByteBuffer
    /// Whether the device is told to take a notification back once the message has been read.
    package var clears: Bool
    /// When the device subscribed, in microseconds since 1970 by the log's timestamps. Earlier messages are not pushed.
    package var since: Int64
    /// The value that replaces `since` while the user has paused notifications or has quiet hours, so that no message
    /// is pushed.
    static let never: Int64 = .max
    /// This is filled in when subscriptions are read for a push (`PushRecipient`), and is never stored.
    package var terms = PushTerms()
    package var level: NotifyLevel { terms.level }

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
        WidenedFlag(clears, terms, unless: PushTerms()).encode(into: &buffer)
        since.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(buffer.read(), token: buffer.read(), keys: buffer.read())
        let more: WidenedFlag<PushTerms> = try buffer.read()
        clears = more.first
        terms = more.second ?? PushTerms()
        since = try buffer.read()
    }
}

/// What the user's account and the device's token mean for a push.
package struct PushTerms: Sendable, Equatable, WireValue {
    /// The notification level of the user's account.
    package var level: NotifyLevel = .all
    /// Whether the push must have neither sender nor text, because the user has no valid single sign-on.
    package var isAnonymous: Bool = false
    /// The tag of the API key that has made the device's token. The subscription ends with that key.
    package var key: UInt64?

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeByte((level == .all ? 0 : 1) | (isAnonymous ? 2 : 0) | (key == nil ? 0 : 4))
        key?.encode(into: &buffer)
    }
}

extension PushTerms {
    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let bits: UInt8 = try buffer.readBits("flag", below: 8)
        level = bits & 1 == 0 ? .all : .mentions
        isAnonymous = bits & 2 != 0
        if bits & 4 != 0 { key = try UInt64(reading: &buffer) }
    }
}

/// Replaces a device's subscription. The command also registers the device and the caller's sign-in token, so that
/// signing out ends the subscription.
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
        // A reinstalled app has a new device id but the old push token. The old device's subscription ends, or the app
        // would get every push twice.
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

/// Ends a device's subscription.
package struct UnsubscribePushCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var device: DeviceID
    /// If this is set, the subscription ends only if it still has this token. A provider's rejection of an old token
    /// must not end a newer subscription.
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
