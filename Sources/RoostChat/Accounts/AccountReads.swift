internal import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

package struct AccountRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package init(_ user: UserID) { self.user = user }

    package typealias Answer = AccountRecord?
    static var tag: UInt8 { 1 }
    var home: HomePartition { .of(user) }
    package var request: ReadRequest { .account(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }
}

/// The partition's accounts above `after`, by user id (operators).
package struct AccountsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var after: UserID?
    package var limit: UInt32
    package init(after: UserID?, limit: UInt32) {
        self.after = after
        self.limit = limit
    }

    package typealias Answer = [AccountRecord]
    static var tag: UInt8 { 2 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .accounts(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.limit) }, Self.init) }
}

/// Whether these users accept first messages and invitations from `guest`. Unknown users are omitted.
package struct WelcomesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package var guest: UserID
    package init(by users: [UserID], of guest: UserID) {
        self.users = users
        self.guest = guest
    }

    package typealias Answer = [Welcome]
    static var tag: UInt8 { 25 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .welcomes(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.guest) }, Self.init) }
}

package struct Welcome: Sendable, Equatable, WireRecord {
    package var user: UserID
    package var reachability: Reachability
    /// They have blocked the guest, who must not find out.
    package var isBlocked: Bool
    package init(user: UserID, reachability: Reachability, isBlocked: Bool = false) {
        self.user = user
        self.reachability = reachability
        self.isBlocked = isBlocked
    }
    package init(_ account: AccountRecord, of guest: UserID) {
        self.init(
            user: account.user, reachability: account.reachability, isBlocked: account.blocked.contains(guest))
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.reachability, $0.isBlocked) }, Self.init)
    }
}

/// The public profiles of users in this partition. Unknown users are omitted.
package struct PeopleRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package init(_ users: [UserID]) { self.users = users }

    package typealias Answer = [Person]
    static var tag: UInt8 { 29 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .people(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// Finds the partition's users by a prefix of their username, their name or a word of it.
package struct FindPeopleRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var beginning: String
    package var viewer: UserID
    package var limit: UInt32
    package init(named beginning: String, for viewer: UserID, limit: UInt32) {
        self.beginning = beginning
        self.viewer = viewer
        self.limit = limit
    }

    package typealias Answer = [Person]
    static var tag: UInt8 { 30 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .findPeople(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.beginning, $0.viewer, $0.limit) }, Self.init) }
}

/// Nil if there is no such user.
package struct DevicesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package init(of user: UserID) { self.user = user }

    package typealias Answer = [DeviceRecord]?
    static var tag: UInt8 { 3 }
    var home: HomePartition { .of(user) }
    package var request: ReadRequest { .devices(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }
}

/// The devices of several users of the partition, together.
package struct KnownDevicesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    package typealias Answer = [DeviceRecord]
    static var tag: UInt8 { 14 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .knownDevices(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// When some of the partition's users were last online.
package struct LastSeenRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package init(of users: [UserID]) { self.users = users }

    package typealias Answer = [UserLastSeen]
    static var tag: UInt8 { 15 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .lastSeen(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// What the log tells of when a user was online last.
package struct UserLastSeen: Sendable, Equatable, WireRecord {
    package var user: UserID
    /// It is not for others to see.
    package var isHidden: Bool
    package var devices: [DeviceRecord]
    package init(user: UserID, isHidden: Bool, devices: [DeviceRecord]) {
        self.user = user
        self.isHidden = isHidden
        self.devices = devices
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.isHidden, $0.devices) }, Self.init) }
}

/// Those of `among` whose presence `user` may see, by the partition's conversations.
package struct ContactsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var among: [UserID]
    package init(of user: UserID, among: [UserID]) {
        self.user = user
        self.among = among
    }

    package typealias Answer = [UserID]
    static var tag: UInt8 { 16 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .contacts(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.among) }, Self.init) }
}

/// Gives a session its generation; nil if the device, or that token at it, is not known yet.
package struct SessionRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var device: DeviceID
    package var token: TokenStamp?
    package init(user: UserID, device: DeviceID, token: TokenStamp? = nil) {
        self.user = user
        self.device = device
        self.token = token
    }

    package typealias Answer = SessionGrant?
    static var tag: UInt8 { 4 }
    var home: HomePartition { .of(user) }
    package var request: ReadRequest { .session(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device, $0.token) }, Self.init) }
}

package struct SessionGrant: Sendable, Equatable, WireRecord {
    package var generation: Generation
    package var role: AccountRole
    package var startAt: Int64
    package init(generation: Generation, role: AccountRole, startAt: Int64) {
        self.generation = generation
        self.role = role
        self.startAt = startAt
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.generation, $0.role, $0.startAt) }, Self.init) }
}

extension Person: WireRecord {
    package init(_ account: AccountRecord) {
        self.init(
            user: account.user, username: account.username, name: account.profile.name, avatar: account.profile.avatar,
            isDeleted: account.isDeleted)
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.username, $0.name, $0.avatar, $0.isDeleted) }, Self.init)
    }
}
