internal import RoostChat
internal import RoostModel
internal import RoostProtocol

/// An invite in an export file. An invite to sign up is a line of its own. The invites to a conversation are listed
/// within that conversation's line.
struct InviteLine: ExportLine {
    static let record = "sign_up_invite"

    var id: String
    var createdBy: String?
    var createdAt: Double?
    var expiresAt: Double?
    var maxUses: UInt32?
    var uses: UInt32?
    var conversationIds: [String]?
    var guest: Bool?

    init(_ invite: Invite) {
        id = invite.id.description
        createdBy = invite.creator?.description
        createdAt = Self.seconds(invite.createdAt)
        expiresAt = invite.expiresAt.map(Self.seconds)
        maxUses = invite.maxUses
        uses = invite.uses
        conversationIds = invite.groups.isEmpty ? nil : invite.groups.map(\.description)
        if invite.grant == .guest { guest = true }
    }

    func invite() throws -> Invite {
        try Invite(
            id: uuid(id, "an invite's id"), creator: createdBy.map { try userID($0, "created_by") },
            createdAt: time(createdAt, "created_at") ?? 0, expiresAt: time(expiresAt, "expires_at"), maxUses: maxUses,
            uses: uses ?? 0)
    }

    func signUpInvite() throws -> Invite {
        var invite: Invite = try invite()
        invite.groups = Set(try (conversationIds ?? []).map { try uuid($0, "conversation_ids") }).sorted()
        try require(invite.groups.count <= Invite.maxGroups, "conversation_ids has more than \(Invite.maxGroups) ids")
        if guest == true { invite.grant = .guest }
        return invite
    }
}

extension ExportLine {
    fileprivate func time(_ seconds: Double?, _ field: String) throws -> Int64? {
        try seconds.map { try valid(Timestamps.microseconds($0), "\(field) must be UNIX seconds") }
    }
}

/// The rules, invites and restrictions in a conversation's line of an export.
extension ConversationLine {
    struct RestrictionItem: Codable {
        var userId: String
        var banned: Bool?
        var silencedUntil: Double?
    }

    /// Adds a conversation's rules, invites and restrictions to its line. Values that are the default are left out.
    mutating func add(_ access: ArchivedAccess) {
        if access.rules != ConversationRules() {
            visibility = access.rules.visibility.name
            history = access.rules.history.name
            slowSeconds = access.rules.slowSeconds
            if access.rules.membersAdd { membersAdd = true }
            if access.rules.isClosed { closed = true }
        }
        let items = access.invites.map { InviteLine($0) }
        let restricted = access.restrictions.map {
            RestrictionItem(
                userId: $0.user.description, banned: $0.isBanned, silencedUntil: $0.silencedUntil.map(Self.seconds))
        }
        invites = items.isEmpty ? nil : items
        restrictions = restricted.isEmpty ? nil : restricted
    }

    func access(of conversation: ArchivedConversation) throws -> ArchivedAccess {
        var access = ArchivedAccess(of: conversation.id)
        access.rules = ConversationRules(
            visibility: try choice(visibility ?? "private", "visibility"),
            history: try choice(history ?? "joined", "history"), slowSeconds: slowSeconds ?? 0)
        access.rules.membersAdd = membersAdd == true
        access.rules.isClosed = closed == true
        try require(invites?.contains { $0.guest == true } != true, "invites: only a sign_up_invite can have guest")
        access.invites = try (invites ?? []).map { try $0.invite() }
        access.restrictions = try (restrictions ?? []).map {
            try Restraint(
                of: userID($0.userId, "restrictions"), isBanned: $0.banned == true,
                silencedUntil: time($0.silencedUntil, "silenced_until"))
        }
        // A ban on everybody is how a deleted group is marked, and this group has members.
        try require(!access.isOfDeletedGroup, "restrictions cannot ban everybody")
        try require(access.rules.slowSeconds <= ConversationRules.maxSlowSeconds, "slow_seconds is too large")
        try require(access.invites.count <= Invite.maxOfConversation, "invites is too long")
        try require(access.restrictions.count <= Restraint.maxRestrictions, "restrictions is too long")
        try require(
            !conversation.isDirect || access.commands.isEmpty,
            "only groups and channels have visibility, history, slow_seconds, invites and restrictions")
        return access
    }
}

extension ArchivedAccess {
    var isOfDeletedGroup: Bool { restrictions.contains { $0.user == .everybody && $0.isBanned } }

    /// The commands that import these rules, invites and restrictions, each of a moderate size. There are none if
    /// everything has its default value.
    var commands: [Command] {
        guard self != ArchivedAccess(of: conversation) else { return [] }
        let parts = restrictions.chunks(of: 500).map {
            ArchivedAccess(of: conversation, rules: rules, restrictions: $0)
        }
        return ([ArchivedAccess(of: conversation, rules: rules, invites: invites)] + parts).map { Command($0) }
    }
}
