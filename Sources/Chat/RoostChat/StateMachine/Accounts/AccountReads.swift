package import NIOCore
package import RoostCore
internal import RoostModel
package import RoostProtocol

/// Returns a user's account, or nil if there is none.
package struct AccountRead: Sendable, Equatable, DeclaredRead {
    package var user: UserID
    package init(_ user: UserID) { self.user = user }

    static var tag: UInt8 { 1 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(user) }

    package func encode(into buffer: inout ByteBuffer) { buffer.writeID(user) }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        user = try buffer.readID()
    }

    package func answer(in replica: ReplicaView) -> ReadStep<AccountRecord?> { .answer(replica.state.account(user)) }
}

/// Returns to an operator a page of the partition's accounts: those whose user ids are above `after`, sorted by id.
package struct AccountsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var after: UserID?
    package var limit: UInt32
    package init(after: UserID?, limit: UInt32) {
        self.after = after
        self.limit = limit
    }

    static var tag: UInt8 { 2 }
    static var isExport: Bool { true }
    package static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.limit) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[AccountRecord]> {
        let partition = replica.partition
        let limit = min(Int(limit), ReadLimits.accounts)
        return .lookUp(for: nil, .messages(in: [])) { store in
            var accounts = try store.accounts(partition: partition, after: after, limit: limit)
            // The revocations and agents' tokens are left out, so that a thousand accounts fit into one frame.
            for place in accounts.indices {
                accounts[place].revocations = TokenRevocations()
                accounts[place].agentTokens = []
            }
            return accounts
        }
    }
}

/// Returns whether these users accept first messages and invitations from `guest`, who is any user that wants to
/// contact them. Unknown users are omitted.
package struct WelcomesRead: Sendable, Equatable, DeclaredRead {
    package var users: [UserID]
    package var guest: UserID
    package init(by users: [UserID], of guest: UserID) {
        self.users = users
        self.guest = guest
    }

    static var tag: UInt8 { 25 }
    var needs: StateNeeds { StateNeeds(rows: StateRequest(accounts: users), user: guest) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeArray(users)
        buffer.writeID(guest)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(by: buffer.read(), of: buffer.read())
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[Welcome]> {
        .answer(users.compactMap { replica.state.account($0).map { Welcome($0, of: guest) } })
    }
}

package struct Welcome: Sendable, Equatable, WireValue {
    package var user: UserID
    package var reachability: Reachability
    /// Whether `user` has blocked the person who wants to contact them. That person must not find out.
    package var isBlocked: Bool
    /// Whether `user` has a guest account, and so cannot write to anybody first.
    package var isGuestAccount: Bool = false
    package init(user: UserID, reachability: Reachability, isBlocked: Bool = false) {
        self.user = user
        self.reachability = reachability
        self.isBlocked = isBlocked
    }
    package init(_ account: AccountRecord, of guest: UserID) {
        self.init(
            user: account.user,
            reachability: account.signOn.isReplaced || account.isRemoved ? .nobody : account.reachability,
            isBlocked: account.blocked.contains(guest))
        isGuestAccount = account.isGuest
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        reachability.encode(into: &buffer)
        buffer.writeByte((isBlocked ? 1 : 0) | (isGuestAccount ? 2 : 0))
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(user: buffer.read(), reachability: buffer.read())
        let bits: UInt8 = try buffer.readBits("flag", below: 4)
        isBlocked = bits & 1 != 0
        isGuestAccount = bits & 2 != 0
    }
}

/// Returns the public profiles of users whose accounts are in this partition. Unknown users are omitted.
package struct PeopleRead: Sendable, Equatable, DeclaredRead {
    package var users: [UserID]
    package init(_ users: [UserID]) { self.users = users }

    static var tag: UInt8 { 29 }
    var home: HomePartition { users.first.map { .of($0) } ?? .given }
    var needs: StateNeeds { .accounts(users) }

    package func encode(into buffer: inout ByteBuffer) { buffer.writeArray(users) }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) { users = try buffer.read() }

    /// The leader must prove that it still leads only if a user may be unknown. A profile that is a moment old does no
    /// harm, but wrongly saying that a user does not exist would.
    func audience(in state: PartitionState) -> ReadAudience {
        users.allSatisfy { state.isCached(account: $0) && state.account($0) != nil } ? .leader : .provenLeader
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[Person]> {
        .answer(
            users.compactMap {
                replica.state.account($0).map { Person($0).current(at: replica.time) }
            })
    }
}

/// A `PeopleRead` that any replica may serve, so its result can be out of date.
package struct LastKnownPeopleRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]

    package init(_ users: [UserID]) { self.users = users }

    static var tag: UInt8 { 74 }
    var home: HomePartition { users.first.map { .of($0) } ?? .given }
    var needs: StateNeeds { .accounts(users) }
    func audience(in state: PartitionState) -> ReadAudience { .anyReplica }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Person]> { PeopleRead(users).answer(in: replica) }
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

    static var tag: UInt8 { 30 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.beginning, $0.viewer, $0.limit) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Person]> {
        let partition = replica.partition
        let limit = min(Int(limit), ReadLimits.members)
        return .lookUp(for: viewer, .messages(in: [])) {
            try $0.users(partition: partition, named: beginning, disabled: false, limit: limit)
        } then: { users, _ in
            .load(StateNeeds(rows: StateRequest(accounts: users), user: viewer)) { replica in
                // Only users who accept messages from everybody are found.
                .answer(
                    users.compactMap(replica.state.account).filter { $0.isFound(by: viewer) }.map {
                        Person($0).current(at: replica.time)
                    })
            }
        }
    }
}

/// Returns the users in `among` whose presence `user` may see because of a conversation in this partition.
package struct ContactsRead: Sendable, Equatable, DeclaredRead {
    package var user: UserID
    package var among: [UserID]
    package init(of user: UserID, among: [UserID]) {
        self.user = user
        self.among = among
    }

    static var tag: UInt8 { 16 }
    var needs: StateNeeds { .lists([user]) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeArray(among)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(of: buffer.read(), among: buffer.read())
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserID]> {
        let partition = replica.partition
        let known = replica.state.contacts(of: user, among: among)
        let cold = known.count < among.count ? replica.state.uncachedConversations(of: user) : []
        guard !cold.isEmpty else { return .answer(known) }
        return .lookUp(for: user, .asTheyAre) { store in
            let found = try store.writers(partition: partition, in: cold, among: Set(among).subtracting(known))
            return among.filter(found.union(known).contains)
        }
    }
}

extension PartitionState {
    /// Returns the user's public profile, or nil if the account is not in memory. It loads nothing.
    package func cachedPerson(_ user: UserID) -> Person? {
        users.find(user).flatMap { users[$0].record.map(Person.init) }
    }
}

extension Person: WireValue {
    package init(_ account: AccountRecord) {
        // A deleted account's username is hidden at once, because clients are told of the deletion but not of the later
        // erasure that removes the username.
        let username = account.isDeleted ? AccountRecord.erasedUsername : account.shownUsername
        self.init(
            user: account.user, username: username, name: account.profile.name, avatar: account.profile.avatar,
            isDeleted: account.isDeleted)
        about = account.profile.about
        isBot = account.profile.isBot
        revision = account.profile.revision
        isDisabled = account.disabled && !account.isDeleted
        isRemoved = isDisabled && account.isRemoved && !isBot
        status = account.profile.status
        isGuest = account.isGuest
        isPublic = account.security.isPublic
        // Only an account with an origin is marked, because older nodes cannot read the mark.
        isPlaceholder = account.security.origin != nil && account.isPlaceholder
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeText(username)
        Widened(name, about).encode(into: &buffer)
        // Older nodes read `false` as a person, so it can stand for a removed one.
        Widened(avatar, isBot || isRemoved ? isBot : nil).encode(into: &buffer)
        let accessBits: UInt8 = (isGuest ? 16 : 0) | (isPublic ? 32 : 0) | (isPlaceholder ? 64 : 0)
        buffer.writeByte(
            (isDeleted ? 1 : 0) | (revision > 0 ? 2 : 0) | (isDisabled ? 4 : 0) | (status == nil ? 0 : 8) | accessBits)
        status?.encode(into: &buffer)
        if revision > 0 { buffer.writeVarint(revision) }
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(user: buffer.read(), username: buffer.read())
        let nameAndAbout: Widened<String, String> = try buffer.read()
        let avatarAndBot: Widened<String, Bool> = try buffer.read()
        name = nameAndAbout.first
        about = nameAndAbout.second
        avatar = avatarAndBot.first
        isBot = avatarAndBot.second == true
        isRemoved = avatarAndBot.second == false
        let bits: UInt8 = try buffer.readBits("flag", below: 128)
        if bits & 8 != 0 { status = try UserStatus(reading: &buffer) }
        isDisabled = bits & 4 != 0
        isGuest = bits & 16 != 0
        isPublic = bits & 32 != 0
        isPlaceholder = bits & 64 != 0
        isDeleted = bits & 1 != 0
        revision = bits & 2 != 0 ? try buffer.readVarint() : 0
    }
}
