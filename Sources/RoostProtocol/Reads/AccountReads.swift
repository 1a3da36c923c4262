internal import NIOCore
public import RoostModel

public struct AccountRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public init(_ user: UserID) { self.user = user }

    public typealias Answer = AccountRecord?
    static var tag: UInt8 { 1 }
    var home: HomePartition { .of(user) }
    public var request: ReadRequest { .account(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }
}

/// The partition's accounts above `after`, by user id (operators).
public struct AccountsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var after: UserID?
    public var limit: UInt32
    public init(after: UserID?, limit: UInt32) {
        self.after = after
        self.limit = limit
    }

    public typealias Answer = [AccountRecord]
    static var tag: UInt8 { 2 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .accounts(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.limit) }, Self.init) }
}

/// Whether these users accept first messages and invitations from `guest`. Unknown users are omitted.
public struct WelcomesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var users: [UserID]
    public var guest: UserID
    public init(by users: [UserID], of guest: UserID) {
        self.users = users
        self.guest = guest
    }

    public typealias Answer = [Welcome]
    static var tag: UInt8 { 25 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .welcomes(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.guest) }, Self.init) }
}

public struct Welcome: Sendable, Equatable, WireRecord {
    public var user: UserID
    public var reachability: Reachability
    /// They have blocked the guest, who must not find out.
    public var isBlocked: Bool
    public init(user: UserID, reachability: Reachability, isBlocked: Bool = false) {
        self.user = user
        self.reachability = reachability
        self.isBlocked = isBlocked
    }
    public init(_ account: AccountRecord, of guest: UserID) {
        self.init(
            user: account.user, reachability: account.reachability, isBlocked: account.blocked.contains(guest))
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.reachability, $0.isBlocked) }, Self.init) }
}

/// The public profiles of users in this partition. Unknown users are omitted.
public struct PeopleRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var users: [UserID]
    public init(_ users: [UserID]) { self.users = users }

    public typealias Answer = [Person]
    static var tag: UInt8 { 29 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .people(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// Finds the partition's users by a prefix of their username, their name or a word of it.
public struct FindPeopleRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var beginning: String
    public var viewer: UserID
    public var limit: UInt32
    public init(named beginning: String, for viewer: UserID, limit: UInt32) {
        self.beginning = beginning
        self.viewer = viewer
        self.limit = limit
    }

    public typealias Answer = [Person]
    static var tag: UInt8 { 30 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .findPeople(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.beginning, $0.viewer, $0.limit) }, Self.init) }
}

/// A user as everybody sees them.
public struct Person: Sendable, Equatable, WireRecord {
    public var user: UserID
    public var username: String
    public var name: String?
    public var avatar: String?
    public var isDeleted: Bool
    public init(user: UserID, username: String, name: String? = nil, avatar: String? = nil, isDeleted: Bool = false) {
        self.user = user
        self.username = username
        self.name = name
        self.avatar = avatar
        self.isDeleted = isDeleted
    }
    public init(_ account: AccountRecord) {
        self.init(
            user: account.user, username: account.username, name: account.profile.name, avatar: account.profile.avatar,
            isDeleted: account.isDeleted)
    }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.username, $0.name, $0.avatar, $0.isDeleted) }, Self.init)
    }
}

/// Nil if there is no such user.
public struct DevicesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public init(of user: UserID) { self.user = user }

    public typealias Answer = [DeviceRecord]?
    static var tag: UInt8 { 3 }
    var home: HomePartition { .of(user) }
    public var request: ReadRequest { .devices(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }
}

/// The devices of several users of the partition, together.
public struct KnownDevicesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var users: [UserID]
    public init(of users: [UserID]) { self.users = users }

    public typealias Answer = [DeviceRecord]
    static var tag: UInt8 { 14 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .knownDevices(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// When some of the partition's users were last online.
public struct LastSeenRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var users: [UserID]
    public init(of users: [UserID]) { self.users = users }

    public typealias Answer = [UserLastSeen]
    static var tag: UInt8 { 15 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .lastSeen(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// What the log tells of when a user was online last.
public struct UserLastSeen: Sendable, Equatable, WireRecord {
    public var user: UserID
    /// It is not for others to see.
    public var isHidden: Bool
    public var devices: [DeviceRecord]
    public init(user: UserID, isHidden: Bool, devices: [DeviceRecord]) {
        self.user = user
        self.isHidden = isHidden
        self.devices = devices
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.isHidden, $0.devices) }, Self.init) }
}

/// Those of `among` whose presence `user` may see, by the partition's conversations.
public struct ContactsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public var among: [UserID]
    public init(of user: UserID, among: [UserID]) {
        self.user = user
        self.among = among
    }

    public typealias Answer = [UserID]
    static var tag: UInt8 { 16 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .contacts(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.among) }, Self.init) }
}

/// Gives a session its generation; nil if the device, or that token at it, is not known yet.
public struct SessionRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public var device: DeviceID
    public var token: TokenStamp?
    public init(user: UserID, device: DeviceID, token: TokenStamp? = nil) {
        self.user = user
        self.device = device
        self.token = token
    }

    public typealias Answer = SessionGrant?
    static var tag: UInt8 { 4 }
    var home: HomePartition { .of(user) }
    public var request: ReadRequest { .session(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device, $0.token) }, Self.init) }
}

public struct SessionGrant: Sendable, Equatable, WireRecord {
    public var generation: Generation
    public var role: AccountRole
    public var startAt: Int64
    public init(generation: Generation, role: AccountRole, startAt: Int64) {
        self.generation = generation
        self.role = role
        self.startAt = startAt
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.generation, $0.role, $0.startAt) }, Self.init) }
}

extension Person: JSONRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("user_id", user.description)
        json.field("username", username)
        json.field("name", name)
        json.field("avatar", avatar)
        if isDeleted { json.field("deleted", true) }
    }
}
