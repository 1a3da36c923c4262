public import NIOCore
public import RoostModel

/// Where a device wants its push notifications.
public struct PushSubscription: Sendable, Equatable, WireRecord, BinaryCodable {
    public enum Provider: UInt8, Sendable, CaseIterable {
        case webpush = 1
        case webhook = 2
    }

    public var provider: Provider
    /// The endpoint's URL for Web Push. For the webhook, any text that the application understands.
    public var token: String
    /// For Web Push: the browser's public key, then its authentication secret.
    public var keys: ByteBuffer
    /// Whether the device is told to take a notification back once the message has been read.
    public var clears: Bool
    /// Earlier messages are not pushed. Microseconds since 1970, set by the log.
    public var since: Int64

    public init(_ provider: Provider, token: String, keys: ByteBuffer = .init(), clears: Bool = true, since: Int64 = 0)
    {
        self.provider = provider
        self.token = token
        self.keys = keys
        self.clears = clears
        self.since = since
    }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.provider, $0.token, $0.keys, $0.clears, $0.since) }, Self.init(_:token:keys:clears:since:))
    }
}

extension PushSubscription.Provider: WireTag {}

/// Replaces a device's subscription. It also registers the device and the caller's token, so that signing out ends it.
public struct SubscribePushCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var registration: RegisterDeviceCommand
    public var subscription: PushSubscription
    public init(_ registration: RegisterDeviceCommand, _ subscription: PushSubscription) {
        self.registration = registration
        self.subscription = subscription
    }

    static var tag: CommandTag { .subscribePush }
    static var needsIdentity: Bool { true }
    var home: HomePartition { registration.home }
    var isLimited: Bool { true }
    static var fields: some WireFields<Self> { FieldList({ ($0.registration, $0.subscription) }, Self.init) }
}

public struct UnsubscribePushCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var user: UserID
    public var device: DeviceID
    /// Only if the subscription still has this token: a rejection of an old one must not end its successor.
    public var token: String?
    public init(user: UserID, device: DeviceID, token: String? = nil) {
        self.user = user
        self.device = device
        self.token = token
    }

    static var tag: CommandTag { .unsubscribePush }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .of(user) }
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device, $0.token) }, Self.init) }
}

/// What a partition needs in order to push. Partition 0 settles the key, and the first subscription copies it to all.
public struct PushSetup: Sendable, Equatable, StoredCommand, WireRecord {
    public var partition: PartitionID
    /// The cluster's private VAPID key (RFC 8292). The first one stays, since browsers bind subscriptions to it.
    public var key: ByteBuffer
    /// Whether anybody has ever subscribed. Until then push costs a message nothing.
    public var isOn: Bool
    public init(in partition: PartitionID, key: ByteBuffer, isOn: Bool) {
        self.partition = partition
        self.key = key
        self.isOn = isOn
    }

    static var tag: CommandTag { .setUpPush }
    var home: HomePartition { .at(partition) }
    static var fields: some WireFields<Self> { FieldList({ ($0.partition, $0.key, $0.isOn) }, Self.init) }
}

/// A device in a conversation. It shows at most one notification.
public struct PushTarget: Sendable, Hashable, Comparable, WireRecord {
    public var conversation: ConversationID
    public var user: UserID
    public var device: DeviceID
    public init(conversation: ConversationID, user: UserID, device: DeviceID) {
        self.conversation = conversation
        self.user = user
        self.device = device
    }

    public static func < (a: Self, b: Self) -> Bool {
        (a.conversation, a.user, a.device) < (b.conversation, b.user, b.device)
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user, $0.device) }, Self.init) }
}

/// What has been pushed to a target. The numbers are seqs and only rise, so marks may be applied twice or out of order.
public struct PushMark: Sendable, Equatable, WireRecord {
    public var target: PushTarget
    /// Messages up to here were pushed or deliberately left out.
    public var settled: UInt64
    /// The last message that was pushed.
    public var shown: UInt64
    /// The last message whose notification was taken back.
    public var cleared: UInt64
    public init(_ target: PushTarget, settled: UInt64 = 0, shown: UInt64 = 0, cleared: UInt64 = 0) {
        self.target = target
        self.settled = settled
        self.shown = shown
        self.cleared = cleared
    }

    /// Whether the device still shows a message that the user has read.
    public func needsClearing(read: UInt64) -> Bool { cleared < shown && shown <= read }

    public func merged(with other: PushMark) -> PushMark {
        PushMark(
            target, settled: max(settled, other.settled), shown: max(shown, other.shown),
            cleared: max(cleared, other.cleared))
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.target, $0.settled, $0.shown, $0.cleared) }, Self.init) }
}

public struct AdvancePushMarksCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var marks: [PushMark]
    public init(_ marks: [PushMark]) { self.marks = marks }

    static var tag: CommandTag { .advancePushMarks }
    var home: HomePartition { marks.first.map { .of($0.target.conversation) } ?? .given }
    static var fields: some WireFields<Self> { FieldList({ $0.marks }, Self.init) }
}
