package import RoostCore
package import RoostModel

package enum InviteKind {}
/// The hash of an invite's code. The code itself is stored nowhere.
package typealias InviteID = Identifier<InviteKind>

/// A link with which people join a conversation, or sign up for an account. Times are microseconds since 1970.
package struct Invite: Sendable, Equatable, WireRecord, BinaryCodable {
    package static let maxOfConversation = 100
    package static let maxSignUps = 1_000
    package static let maxGroups: Int = 50
    private static let maxLatest = 16

    /// The role that people get by signing up with the invite, if they do not become plain users.
    package enum Grant: UInt8, Sendable, WireTag {
        case guest = 1
        case admin = 2
    }

    package var id: InviteID
    package var creator: UserID?
    package var createdAt: Int64
    package var expiresAt: Int64?
    package var maxUses: UInt32?
    package var uses: UInt32
    /// The users who have most recently signed up with the invite. Their accounts are made in other partitions, which
    /// can fail, so these users may try again without taking another use.
    var latest: [UserID] = []
    /// The groups and channels that people join when they sign up with the invite. This field needs version 3 of the
    /// peer protocol.
    package var groups: [ConversationID] = []
    package var grant: Grant?

    /// The user who has made the invite. It is nil if the cluster's operator has made it.
    package var sponsor: UserID? { creator == ChangeMembersCommand.theOperator ? nil : creator }

    package init(
        id: InviteID, creator: UserID? = nil, createdAt: Int64, expiresAt: Int64? = nil, maxUses: UInt32? = nil,
        uses: UInt32 = 0
    ) {
        self.id = id
        self.creator = creator
        self.createdAt = createdAt
        self.expiresAt = expiresAt
        self.maxUses = maxUses
        self.uses = uses
    }

    package static var fields: some WireFields<Self> {
        FieldList(
            {
                (
                    $0.id, $0.creator, $0.createdAt, Widened($0.expiresAt, $0.grant),
                    Widened($0.maxUses, $0.groups.isEmpty ? nil : $0.groups), $0.uses, $0.latest
                )
            },
            {
                var invite = Self(id: $0, creator: $1, createdAt: $2, expiresAt: $3.first, maxUses: $4.first, uses: $5)
                invite.latest = $6
                invite.groups = $4.second ?? []
                invite.grant = $3.second
                return invite
            })
    }

    /// The row that replaces a sign-up invite when it is revoked. It looks like an invite that expired in 1970, and
    /// keeps an import from bringing the invite back.
    var revoked: Self { Self(id: id, createdAt: createdAt, expiresAt: 0) }
    var isRevoked: Bool { expiresAt == 0 }
    package var isUsedUp: Bool { uses >= maxUses ?? .max }
    func isExpired(at now: Int64) -> Bool { now >= expiresAt ?? .max }

    func admits(_ user: UserID?, at now: Int64) -> Bool {
        !isExpired(at: now) && (!isUsedUp || latest.contains { $0 == user })
    }

    /// Returns whether the account's user may have come by this sign-up invite, and it would still let somebody in. An
    /// invite remembers only its latest users, so after more uses, that applies to everybody who came after it was made.
    package func mayBeKnown(to account: AccountRecord, at now: Int64) -> Bool {
        let mayHaveUsed = latest.contains(account.user) || uses > latest.count && createdAt <= account.createdAt
        return mayHaveUsed && admits(nil, at: now)
    }

    mutating func use(toSignUp user: UserID) {
        guard !latest.contains(user) else { return }
        uses += 1
        latest = latest.suffix(Self.maxLatest - 1) + [user]
    }
}

/// Sign-up invites are rows of partition 0.
extension Invite: SortedRow {
    package static let table = CheckedTable(45, "sign_up_invites", key: ["partition", "id"], values: ["invite"])

    package var keyCells: [Cell] { [.id(id)] }
    package var valueCells: [Cell] { [.blob(encoded)] }
    package init(columns row: some StoredColumns) throws { self = try row.decoded(2) }
    package func precedes(_ other: Self) -> Bool { id < other.id }
}

/// The row that stores an invite to a conversation.
struct GroupInvite: GroupRow {
    var conversation: ConversationID
    var invite: Invite

    static let table = CheckedTable(43, "invites", key: ["conversation", "id"], values: ["invite"])
    var keyCells: [Cell] { [.id(conversation), .id(invite.id)] }
    var valueCells: [Cell] { [.blob(invite.encoded)] }

    func restore(into conversation: inout ConversationState) {
        conversation.access.invites.removeAll { $0.id == invite.id }
        conversation.access.invites.append(invite)
    }
}

extension GroupInvite {
    init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        self.init(conversation: conversation, invite: try row.decoded(2))
    }
}

/// In these methods, a `conversation` of nil selects the sign-up invites.
extension PartitionState {
    /// Returns the invites, oldest first.
    package func invites(to conversation: ConversationID?) -> [Invite] {
        let all = conversation.map { position(of: $0).map { conversations[$0].access.invites } ?? [] }
        return (all ?? resident[Invite.self].rows).sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }
    }

    func invite(_ id: InviteID, to conversation: ConversationID?) -> Invite? {
        if let conversation {
            return position(of: conversation).flatMap { conversations[$0].access.invites.first { $0.id == id } }
        }
        return resident[Invite.self].row(id, by: \.id).flatMap { $0.isRevoked ? nil : $0 }
    }

    /// Returns whether the invite's creator is banned from the conversation, in which case the invite counts as
    /// revoked. A ban usually deletes such invites, but not if it was made before version 3 of the peer protocol.
    func isCreatorBanned(of invite: Invite, to conversation: ConversationID?) -> Bool {
        guard let position = conversation.flatMap(position), let creator = invite.creator else { return false }
        return conversations[position].access[creator].isBanned
    }

    mutating func deleteInvitesOfBannedUsers(at position: Int, into output: inout ApplyOutput) {
        let id = conversations[position].id
        for invite in invites(to: id) where isCreatorBanned(of: invite, to: id) {
            delete(invite, to: id, into: &output)
        }
    }

    mutating func write(_ invite: Invite, to conversation: ConversationID?, into output: inout ApplyOutput) {
        guard let conversation else { return resident[Invite.self].write(invite, into: &output) }
        guard let position = position(of: conversation) else { return }
        write(GroupInvite(conversation: conversation, invite: invite), at: position, into: &output)
    }

    mutating func delete(_ invite: Invite, to conversation: ConversationID?, into output: inout ApplyOutput) {
        guard let conversation else { return resident[Invite.self].delete(invite, into: &output) }
        guard let position = position(of: conversation) else { return }
        conversations[position].access.invites.removeAll { $0.id == invite.id }
        output.changes.append(.delete(GroupInvite(conversation: conversation, invite: invite)))
    }
}
