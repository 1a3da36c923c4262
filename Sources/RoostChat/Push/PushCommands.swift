package import NIOCore
package import RoostCore
package import RoostModel

/// Where a device wants its push notifications.
package struct PushSubscription: Sendable, Equatable, WireRecord, BinaryCodable {
    package enum Provider: UInt8, Sendable, CaseIterable {
        case webpush = 1
        case webhook = 2
    }

    package var provider: Provider
    /// The endpoint's URL for Web Push. For the webhook, any text that the application understands.
    package var token: String
    /// For Web Push: the browser's public key, then its authentication secret.
    package var keys: ByteBuffer
    /// Whether the device is told to take a notification back once the message has been read.
    package var clears: Bool
    /// Earlier messages are not pushed. Microseconds since 1970, set by the log.
    package var since: Int64

    package init(_ provider: Provider, token: String, keys: ByteBuffer = .init(), clears: Bool = true, since: Int64 = 0)
    {
        self.provider = provider
        self.token = token
        self.keys = keys
        self.clears = clears
        self.since = since
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.provider, $0.token, $0.keys, $0.clears, $0.since) }, Self.init(_:token:keys:clears:since:))
    }
}

extension PushSubscription.Provider: WireTag {}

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

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.subscribePush(self, at: stamp, into: &output)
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

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.unsubscribePush(self, into: &output)
        return .done
    }
}

/// What a partition needs in order to push. Partition 0 settles the key, and the first subscription copies it to all.
package struct PushSetup: Sendable, Equatable, StoredCommand, WireRecord {
    package var partition: PartitionID
    /// The cluster's private VAPID key (RFC 8292). The first one stays, since browsers bind subscriptions to it.
    package var key: ByteBuffer
    /// Whether anybody has ever subscribed. Until then push costs a message nothing.
    package var isOn: Bool
    package init(in partition: PartitionID, key: ByteBuffer, isOn: Bool) {
        self.partition = partition
        self.key = key
        self.isOn = isOn
    }

    package static let tag = CommandTag(40, "setUpPush")
    package var home: HomePartition { .at(partition) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.partition, $0.key, $0.isOn) }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.setUpPush(self, into: &output)
        return .done
    }
}

/// A device in a conversation. It shows at most one notification.
package struct PushTarget: Sendable, Hashable, Comparable, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var device: DeviceID
    package init(conversation: ConversationID, user: UserID, device: DeviceID) {
        self.conversation = conversation
        self.user = user
        self.device = device
    }

    package static func < (a: Self, b: Self) -> Bool {
        (a.conversation, a.user, a.device) < (b.conversation, b.user, b.device)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user, $0.device) }, Self.init) }
}

/// What has been pushed to a target. The numbers are seqs and only rise, so marks may be applied twice or out of order.
package struct PushMark: Sendable, Equatable, WireRecord {
    package var target: PushTarget
    /// Messages up to here were pushed or deliberately left out.
    package var settled: UInt64
    /// The last message that was pushed.
    package var shown: UInt64
    /// The last message whose notification was taken back.
    package var cleared: UInt64
    package init(_ target: PushTarget, settled: UInt64 = 0, shown: UInt64 = 0, cleared: UInt64 = 0) {
        self.target = target
        self.settled = settled
        self.shown = shown
        self.cleared = cleared
    }

    /// Whether the device still shows a message that the user has read.
    package func needsClearing(read: UInt64) -> Bool { cleared < shown && shown <= read }

    package func merged(with other: PushMark) -> PushMark {
        PushMark(
            target, settled: max(settled, other.settled), shown: max(shown, other.shown),
            cleared: max(cleared, other.cleared))
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.target, $0.settled, $0.shown, $0.cleared) }, Self.init)
    }
}

package struct AdvancePushMarksCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var marks: [PushMark]
    package init(_ marks: [PushMark]) { self.marks = marks }

    package static let tag = CommandTag(43, "advancePushMarks")
    package var home: HomePartition { marks.first.map { .of($0.target.conversation) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.marks }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.advancePushMarks(marks, into: &output)
        return .done
    }
}
