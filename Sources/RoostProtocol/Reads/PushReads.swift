internal import NIOCore
public import RoostModel

/// Nil until the partition has been given a key.
public struct PushSetupRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = PushSetup?
    static var tag: UInt8 { 104 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .pushSetup(self) }
}

/// Those among some users of the partition who have subscribed to push.
public struct PushRecipientsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var users: [UserID]
    public init(among users: [UserID]) { self.users = users }

    public typealias Answer = [PushRecipient]
    static var tag: UInt8 { 105 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .pushRecipients(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

public struct PushRecipient: Sendable, Equatable, WireRecord {
    public struct Device: Sendable, Equatable {
        public var id: DeviceID
        public var subscription: PushSubscription
        public init(_ id: DeviceID, _ subscription: PushSubscription) {
            self.id = id
            self.subscription = subscription
        }
    }

    public var user: UserID
    public var blocked: [UserID]
    public var devices: [Device]
    public init(user: UserID, blocked: [UserID], devices: [Device]) {
        self.user = user
        self.blocked = blocked
        self.devices = devices
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.blocked, $0.devices) }, Self.init) }
}

extension PushRecipient.Device: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.subscription) }, Self.init) }
}

/// The devices that these users have used lately at the node that is asked. The node answers, not a partition.
public struct ActiveDevicesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var users: [UserID]
    public init(of users: [UserID]) { self.users = users }

    /// In the order of `users`.
    public typealias Answer = [[DeviceID]]
    static var tag: UInt8 { 106 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .activeDevices(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// How many unread messages these users have in the partition's conversations, muted ones not counted.
public struct BadgesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var users: [UserID]
    public init(of users: [UserID]) { self.users = users }

    /// In the order of `users`.
    public typealias Answer = [UInt64]
    static var tag: UInt8 { 107 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .badges(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}
