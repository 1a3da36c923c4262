internal import Foundation
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostFiles
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol

/// One line of an export. docs/reference/export-format.md describes the fields. Times are UNIX seconds.
protocol ExportLine: LineFields, Encodable, Sendable {
    /// The value of the field `record`.
    static var record: String { get }
}

struct UserLine: ExportLine, Equatable {
    static let record = "user"

    var userId: String?
    var username: String
    var name: String?
    var avatar: String?
    var avatarFile: MessageLine.File?
    var about: String?
    var bot: Bool?
    var meta: String?
    var role: String?
    var createdAt: Double?
    var passwordHash: String?
    var disabled: Bool?
    var deleted: Bool?
    var hidesLastSeen: Bool?
    var hidesReceipts: Bool?
    var mayStream: Bool?
    var status: UserStatus?
    var quietUntil: Int64?
    var quietHours: QuietHours?
    var notify: String?
    var linkedTo: String?
    var providerSubject: String?
    var replaced: Bool?
    var reachableBy: String?
    var blocked: [String]?
    var agentTokens: [AgentTokenItem]?
    var guest: Bool?
    var `public`: Bool?
    var selfRegistered: Bool?
    var removed: Bool?
    var standsFor: String?
    var joined: Bool?
    var wasAdmin: Bool?
    var invitesEndedAt: Double?
    var totp: FactorItem?

    /// What other users can see.
    init(naming account: AccountRecord) {
        (userId, username) = (account.user.description, account.username)
        (name, avatar, deleted) = (account.profile.name, account.profile.avatar, account.isDeleted)
        about = account.profile.about
        if account.profile.isBot { bot = true }
        if account.isGuest || account.signOn.wasGuest { guest = true }
    }

    init(_ account: AccountRecord, withPassword: Bool) {
        self.init(naming: account)
        (meta, role, createdAt) = (account.profile.meta, account.role.name, Self.seconds(account.createdAt))
        (disabled, hidesLastSeen, hidesReceipts) = (account.disabled, account.hidesLastSeen, account.hidesReceipts)
        (reachableBy, blocked) = ("\(account.reachability)", account.blocked.map(\.description))
        if account.mayStream { mayStream = true }
        (linkedTo, providerSubject) = (account.signOn.linkedTo, account.signOn.subject)
        replaced = account.signOn.isReplaced ? true : nil
        (status, quietUntil, quietHours) = (account.profile.status, account.quiet.until, account.quiet.hours)
        if account.quiet.level != .all { notify = account.quiet.level.name }
        if account.security.isPublic { self.public = true }
        if account.security.isSelfRegistered { selfRegistered = true }
        if account.isRemoved { removed = true }
        standsFor = account.security.origin?.person
        if account.security.origin?.isUnclaimed == true { joined = false }
        if account.security.wasAdmin { wasAdmin = true }
        invitesEndedAt = account.security.invitesEndedAt.map(Self.seconds)
        if withPassword {
            (passwordHash, totp) = (account.passwordHash, account.security.factor.map { FactorItem($0) })
        }
    }

    func account() throws -> AccountRecord {
        // An erased account has only its id.
        let erased = deleted == true && username.isEmpty ? userId.flatMap { UserID($0) } : nil
        guard let user = erased ?? UsernameRules.userID(of: username) else {
            throw Problem.invalid(
                "username \(ImportReport.quoted(username)) is not allowed: see \"Usernames\" in docs/reference/client-protocol.md"
            )
        }
        try require(userId.map { UserID($0) == user } ?? true, "user_id is not that of the username: leave it out")
        // It is written into answers as it is.
        if let meta {
            let value = JSONBody.raw("meta", in: ByteBuffer(string: #"{"meta":\#(meta)}"#))
            try require(value == ByteBuffer(string: meta), "meta is not valid")
        }
        let profile = UserProfile(
            name: name.flatMap(DisplayName.cleaned(_:)), avatar: avatar, meta: meta,
            about: try about.flatMap(About.checked), isBot: bot == true)
        let limits = StateLimits()
        try require(limits.allow(profile), "avatar or meta is too long")
        try require((blocked ?? []).count <= limits.blockedUsers, "blocked is too long")
        if let passwordHash, !passwordHash.isEmpty {
            try require(PasswordHash(passwordHash) != nil, "password_hash is not one of Roost's: leave it out")
        }
        var account = AccountRecord(
            user: user, username: AccountRecord.isExternal(username) ? username : UsernameRules.shown(username),
            passwordHash: passwordHash ?? "", role: try choice(role ?? "user", "role"),
            disabled: disabled == true || deleted == true, hidesLastSeen: hidesLastSeen == true,
            hidesReceipts: hidesReceipts == true, reachability: try choice(reachableBy ?? "everyone", "reachable_by"),
            profile: profile,
            blocked: Set(try (blocked ?? []).map { try userID($0, "blocked") }).sorted(),
            createdAt: try pastTime(createdAt ?? 0, "created_at"), isDeleted: deleted == true)
        account.mayStream = mayStream == true
        try require(
            linkedTo.map { AccountRecord.isExternal($0) && UsernameRules.userID(of: $0) != nil } ?? true,
            "linked_to must be ISSUER:SUBJECT")
        try require(providerSubject?.unicodeScalars.count ?? 0 <= 255, "provider_subject is too long")
        account.profile.status = try status.flatMap(QuietSettings.checked)
        account.quiet = QuietRule(until: quietUntil, hours: try quietHours.map(QuietSettings.checked))
        account.quiet.level = try choice(notify ?? "all", "notify")
        account.signOn = SignOn(linkedTo: linkedTo, subject: providerSubject, isReplaced: replaced == true)
        account.agentTokens = try (agentTokens ?? []).map { try $0.token() }
        try require(account.agentTokens.count <= AgentToken.maxOfUser, "agent_tokens is too long")
        try require(guest != true || account.role == .user, "role must be user for a guest")
        if account.isDeleted {
            // A deleted account has no security settings, or the index of accounts to erase would miss it.
            account.signOn.wasGuest = guest == true
            return account
        }
        account.security.isGuest = guest == true
        account.security.isPublic = self.public == true
        account.security.isSelfRegistered = selfRegistered == true
        account.security.wasAdmin = wasAdmin == true
        try require(standsFor?.utf8.count ?? 0 <= 512, "stands_for is too long")
        try require(joined != false || standsFor != nil, "joined can be false only with stands_for")
        account.security.origin = standsFor.map {
            ImportOrigin(person: $0, isUnclaimed: joined == false && !account.hasLogin)
        }
        if removed == true {
            try require(account.disabled, "disabled must be true for a removed user")
            account.security.removal = TeamRemoval(of: user, by: nil, keepsHooks: true)
            account.security.removal?.isFinished = true
        }
        account.security.invitesEndedAt = try invitesEndedAt.map { try pastTime($0, "invites_ended_at") }
        account.security.factor = try totp?.factor()
        return account
    }
}

struct ConversationLine: ExportLine {
    static let record = "conversation"

    var id: String
    var type: String
    var name: String?
    var avatar: String?
    var avatarFile: MessageLine.File?
    var description: String?
    var ttl: UInt32?
    var createdAt: Double?
    var visibility: String?
    var history: String?
    var slowSeconds: UInt32?
    var membersAdd: Bool?
    var closed: Bool?
    /// Without it, an import makes the first member the owner if no other is.
    var ownerless: Bool?
    var invites: [InviteLine]?
    var restrictions: [RestrictionItem]?
    var incomingHooks: [HookItem]?

    init(_ conversation: ArchivedConversation) {
        (id, type, createdAt) = (
            conversation.id.description, conversation.type.name, Self.seconds(conversation.createdAt)
        )
        (name, avatar, ttl) = (conversation.name, conversation.avatar, conversation.ttl > 0 ? conversation.ttl : nil)
        description = conversation.description
        let members = conversation.members.filter(\.isCurrent)
        if !conversation.isDirect, !members.isEmpty, !members.contains(where: { $0.role == .owner }) {
            ownerless = true
        }
    }

    /// Without creator and members.
    func conversation() throws -> ArchivedConversation {
        try require(ttl.map(MessageDetails.allowedTTL.contains) ?? true, "ttl is not valid")
        try require(StateLimits().allow(UserProfile(name: nil, avatar: avatar, meta: nil)), "avatar is too long")
        try require(
            DescriptionRow.allows(description), "description has more than \(DescriptionRow.maxLength) characters")
        let conversation = ArchivedConversation(
            id: try uuid(id, "id"), type: try choice(type, "type"), name: name.flatMap(DisplayName.cleaned(_:)),
            avatar: avatar, description: description.flatMap(DisplayName.cleaned(lines:)),
            ttl: ttl ?? 0, createdAt: try pastTime(createdAt ?? 0, "created_at"), creator: .everybody, members: [])
        try require(conversation.isDirect || !conversation.id.isDerived, "the id of a group must not be a UUIDv5")
        try require(!conversation.isDirect || name == nil, "only groups and channels have a name")
        try require(!conversation.isDirect || description == nil, "only groups and channels have a description")
        try require(!conversation.isDirect || ownerless != true, "only groups and channels can be ownerless")
        return conversation
    }
}

/// Seqs are `Int128` because other systems number messages with signed as well as unsigned integers.
struct MemberLine: ExportLine {
    struct Membership: Codable {
        var after: Int128
        var through: Int128?

        init(_ range: ArchivedMember.Membership) {
            (after, through) = (Int128(range.after), range.through.map { Int128($0) })
        }
    }

    static let record = "member"

    var conversationId: String
    var userId: String
    var role: String?
    var memberships: [Membership]?
    var hasWritten: Bool?
    var readSeq: Int128?
    var clearedTo: Int128?
    var blockedAfter: Int128?
    var hidden: [Int128]?
    var mutedUntil: Double?
    var notify: String?
    var archived: Bool?
    var pinned: Bool?
    var accountDeleted: Bool?

    /// What other members can see. In a direct conversation, the memberships would reveal past blocks.
    init(naming member: ArchivedMember, of conversation: ArchivedConversation) {
        (conversationId, userId, role) = (conversation.id.description, member.user.description, member.role.name)
        if !conversation.isDirect { memberships = member.memberships.map { Membership($0) } }
    }

    init(_ member: ArchivedMember, of conversation: ArchivedConversation) {
        self.init(naming: member, of: conversation)
        memberships = member.memberships.map { Membership($0) }
        (hasWritten, readSeq) = (member.hasWritten, Int128(member.readSeq))
        let settings = member.settings
        guard settings != MemberSettings() else { return }
        (clearedTo, blockedAfter) = (Int128(settings.clearedTo), settings.hiddenAbove.map { Int128($0) })
        hidden = settings.hidden.map { Int128($0) }
        (mutedUntil, archived, pinned) = (Self.seconds(settings.mutedUntil), settings.isArchived, settings.isPinned)
        (accountDeleted, notify) = (settings.isGone, settings.notify?.name)
    }

    /// Without what names a seq: `ConversationPlan` translates that.
    func member() throws -> ArchivedMember {
        try require(memberships?.isEmpty != true, "memberships must not be empty")
        try require((hidden ?? []).count <= StateLimits.hiddenMessages, "hidden is too long")
        return ArchivedMember(
            user: try userID(userId, "user_id"), role: try choice(role ?? "member", "role"),
            memberships: [.init(after: 0, through: nil)], hasWritten: hasWritten == true, readSeq: 0,
            settings: MemberSettings(
                mutedUntil: Timestamps.microseconds(mutedUntil ?? 0) ?? .max, isArchived: archived == true,
                isPinned: pinned == true, clearedTo: 0, hiddenAbove: nil, hidden: [],
                isGone: accountDeleted == true, notify: try notify.map { try choice($0, "notify") }))
    }
}

/// What an import reads of a message. An export writes messages as the client API does.
struct MessageLine: ExportLine {
    struct File: LineFields, Encodable, Equatable {
        var fileId: String
        var name: String
        var type: String
        var size: UInt64
        var width: UInt32?
        var height: UInt32?
        var preview: String?
        var duration: Double?
        var waveform: [UInt32]?

        func attachment(in field: String) throws -> Attachment {
            try require(type.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7f }, "\(field) is not valid")
            let attachment = Attachment(
                file: try uuid(fileId, "file_id"), name: DisplayName.cleaned(fileName: name) ?? "file", type: type,
                size: size, width: width, height: height, preview: preview, duration: duration, waveform: waveform)
            try attachment.checkPlayback()
            return attachment
        }
    }

    struct Reaction: Codable {
        var userId: String
        var emoji: [String]
    }

    static let record = "message"

    var id: String
    var conversationId: String
    var seq: Int128?
    var senderId: String
    var type: String?
    var sentAt: Double
    var editedAt: Double?
    var expiresAt: Double?
    var replyTo: Int128?
    var mentions: [String]?
    var attachments: [File]?
    var silent: Bool?
    var forwarded: Bool?
    var streaming: Bool?
    var done: Bool?
    var interrupted: Bool?
    var deleted: Bool?
    var pinned: Bool?
    var reactionsByUser: [Reaction]?

    /// Without seq and `replyTo`: `ConversationPlan` translates those.
    /// - Parameter text: the whole line. Content and meta are taken from it byte for byte.
    func message(_ text: ByteBuffer) throws -> ImportedMessage {
        let body = try JSONBody(text)
        let files = try (attachments ?? []).map { try $0.attachment(in: "attachments") }
        let sent = try pastTime(sentAt, "sent_at")
        let ttl = expiresAt.flatMap { UInt32(exactly: ($0 - sentAt).rounded()) }
        try require(expiresAt == nil || ttl != nil, "expires_at must be after sent_at, in UNIX seconds")
        let details = MessageDetails(
            mentions: try (mentions ?? []).map { try $0 == "all" ? .everybody : userID($0, "mentions") },
            isSilent: silent == true, meta: JSONBody.raw("meta", in: text),
            ttl: ttl, attachments: files, isForwarded: forwarded == true,
            stream: interrupted == true || streaming == true ? .interrupted : done == true ? .done : nil)
        let state = MessageState(
            editedAt: try editedAt.map { try pastTime($0, "edited_at") }, isDeleted: deleted == true,
            isPinned: pinned == true)
        // A device is not sent its own messages, and none of them has these.
        let message = Message(
            id: try uuid(id, "id"), conversation: try uuid(conversationId, "conversation_id"),
            seq: 0, sender: try userID(senderId, "sender_id"), originDevice: DeviceID(validated: "import"),
            type: type ?? "text", content: try valid(JSONBody.raw("content", in: text), "content is missing"),
            sentAt: sent, details: details, state: state)
        var item = ImportedMessage(message: message, markings: pinned == true ? [("pin", .pin(true))] : [])
        try addReactions(to: &item)
        for part in lineExtensions where part.messageFields.contains(where: body.has) {
            try part.read(message: text, into: &item)
        }
        return item
    }

    private func addReactions(to item: inout ImportedMessage) throws {
        let reactions = try (reactionsByUser ?? []).map {
            UserReactions(user: try userID($0.userId, "reactions_by_user"), emoji: $0.emoji)
        }
        try require(
            reactions.allSatisfy { UserReactions.allows($0.emoji) }
                && Set(reactions.map(\.user)).count == reactions.count,
            "reactions_by_user is not valid")
        let distinct = reactions.map { UserReactions(user: $0.user, emoji: Emoji.distinct($0.emoji)) }
        if zip(reactions, distinct).contains(where: { $0.emoji.count != $1.emoji.count }) {
            item.notes.append((.reactions, "a user's repeated reactions to message \(id) are merged"))
        }
        let counts = ReactionCount.of(distinct)
        for (number, users) in distinct.chunks(of: 250).enumerated() {
            item.markings.append(("reactions \(number)", .reactions(ReactionChange(users: users, counts: counts))))
        }
    }
}
