internal import RoostModel

/// A user as nodes spell one. In a list of members it has a role and marks.
struct PersonRecord: Codable, Equatable, Sendable {
    var id: UserID
    var username: String?
    var name: String?
    var avatar: String?
    var about: String?
    var bot: Bool?
    var deleted: Bool?
    var role: String?
    var deliveredSeq: UInt64?
    var readSeq: UInt64?
    var missed: [Missed]?
    var revision: UInt64?
    var status: UserStatus?
    var disabled: Bool?
    var guest: Bool?

    /// Seqs that were not sent to a member. Both ends are included.
    struct Missed: Codable, Equatable, Sendable {
        var from: UInt64
        var to: UInt64
    }

    func wasSent(_ seq: UInt64) -> Bool { missed?.contains { $0.from <= seq && seq <= $0.to } != true }

    private enum CodingKeys: String, CodingKey {
        case id = "user_id", username, name, avatar, deleted, role, deliveredSeq = "delivered_seq", readSeq = "read_seq"
        case about, bot, missed, revision, status, disabled, guest
    }
}

/// A conversation as nodes spell it, with what a device has to remember beside that. Of one that the user has left,
/// nodes tell only the id and the user's own settings.
struct ConversationRecord: Codable, Equatable, Sendable {
    var id: ConversationID
    var type: String?
    var name: String?
    var avatar: String?
    var description: String?
    var ttl: UInt32?
    var visibility: String?
    var history: String?
    var slowSeconds: UInt32?
    var membersAdd: Bool?
    var createdAt: String?
    var memberCount: Int?
    var members: [PersonRecord]?
    var silencedUntil: Double?
    var mutedUntil: Double?
    var archived: Bool?
    var pinned: Bool?
    var left: Bool?
    var deleted: Bool?
    var lastMessage: MessageRecord?
    /// Its place in the list.
    var activeAt: Double?
    @OrZero var lastSeq: UInt64 = 0
    @OrZero var readSeq: UInt64 = 0
    @OrZero var clearedTo: UInt64 = 0
    /// Nil while a node cannot look it up.
    var unread: Int?
    var mentions: Int?
    /// Nil until a node of version 1.2 or later has described it.
    var threadUnread: Int?
    var threadMentions: Int?
    var totalUnread: Int?
    /// The part of `totalUnread` that counts under the level `mentions`.
    var priorityUnread: Int?
    var notify: String?
    var scheduled: ScheduledSummary?
    /// Nil in the copies of nodes before version 1.3, and in what an earlier version of this library has stored.
    var revision: UInt64?
    /// The revision of the last copy that had `members`.
    @OrZero var membersRevision: UInt64 = 0
    /// In a lean row: the seq of the user's last message, if all other members have read it, or have received it.
    var readByAll: UInt64?, deliveredToAll: UInt64?
    var ownMark: OwnReadMark?
    /// How far the user has read, also where the read mark had to stay behind.
    @OrZero var seenTo: UInt64 = 0
    /// The `readSeq` that the user's own message has set while earlier ones were unread. A node may not agree.
    var presumedReadSeq: UInt64?
    var threadMarks: [WaitingMark]?
    /// The unread messages that the device knows to expire.
    var expiring: [ExpiringMessage]?

    private enum CodingKeys: String, CodingKey {
        case id, type, name, avatar, ttl, visibility, history, members, archived, pinned, left, deleted, unread,
            mentions
        case slowSeconds = "slow_seconds", membersAdd = "members_add", createdAt = "created_at", memberCount =
            "member_count"
        case description, silencedUntil = "silenced_until", mutedUntil = "muted_until", lastMessage = "last_message"
        case lastSeq = "last_seq", readSeq = "read_seq", clearedTo = "cleared_to", activeAt = "active_at"
        case threadUnread = "thread_unread", threadMentions = "thread_mentions", totalUnread = "total_unread"
        case revision, membersRevision = "members_revision", ownMark = "own_mark", seenTo = "seen_to"
        case threadMarks = "thread_marks", expiring, readByAll = "read_by_all", deliveredToAll = "delivered_to_all"
        case priorityUnread = "priority_unread", notify, scheduled
    }

    /// It has only the user's own membership.
    var isLeanRow: Bool { name != nil && members?.count == 1 && memberCount ?? 0 > 1 }
    var hasRowTick: Bool { readByAll != nil || deliveredToAll != nil }
    var hasLeft: Bool { left == true }
    var nextExpiry: Double? {
        ((expiring ?? []).map(\.at) + [lastMessage.flatMap { $0.isDeleted ? nil : $0.expiresAt }].compactMap { $0 })
            .min()
    }

    /// Keeps the copy with the higher revision, or else the later one. A copy without a revision is always taken.
    mutating func take(_ told: Self) {
        clearedTo = max(clearedTo, told.clearedTo)
        var marks: [PersonRecord] = told.members ?? []
        if told.isLeanRow, let own = marks.first, told.revision ?? .max >= membersRevision {
            // The other members stay until their chat is opened, so that it has names and ticks without a connection too.
            if let place = members?.firstIndex(where: { $0.id == own.id }) {
                members?[place].role = own.role
            } else {
                members = [own]
            }
        } else if told.members != nil, told.revision ?? .max >= membersRevision {
            marks = exchange(&members, with: told.members) ?? []
            membersRevision = told.revision ?? membersRevision
        }
        for member in marks { mark(member) }
        guard told.revision ?? .max >= revision ?? 0 else { return }
        revision = told.revision ?? revision ?? 0
        (mutedUntil, archived, pinned, left) = (told.mutedUntil, told.archived, told.pinned, told.left)
        notify = told.notify
        // A copy without counts may lack this too.
        if told.scheduled != nil || told.unread != nil || told.hasLeft { scheduled = told.scheduled }
        guard told.type != nil else { return }
        (type, name, avatar, description, ttl) = (told.type, told.name, told.avatar, told.description, told.ttl)
        (visibility, history) = (told.visibility, told.history)
        (slowSeconds, membersAdd) = (told.slowSeconds, told.membersAdd)
        (createdAt, memberCount, silencedUntil) = (told.createdAt, told.memberCount, told.silencedUntil)
        guard told.unread != nil else { return }
        (lastSeq, lastMessage, activeAt, readSeq) = (told.lastSeq, told.lastMessage, told.activeAt, told.readSeq)
        (unread, mentions, totalUnread) = (told.unread, told.mentions, told.totalUnread)
        (threadUnread, threadMentions, priorityUnread) = (told.threadUnread, told.threadMentions, told.priorityUnread)
        // A lean row's ticks fall back when a member is enabled. A full copy has the members' marks in their place.
        readByAll = told.readByAll ?? (told.members == nil ? readByAll : nil)
        deliveredToAll = told.deliveredToAll ?? (told.members == nil ? deliveredToAll : nil)
        forgetMarkIfReached()
    }

    /// Changes the conversation's own copy of a message, if it has one.
    mutating func update(_ seq: UInt64, _ change: (MessageRecord) -> MessageRecord) {
        if let last = lastMessage, last.seq == seq { lastMessage = change(last) }
    }

    /// Raises a member's marks. In a direct conversation, the seqs that they have missed come with these.
    mutating func mark(_ told: PersonRecord) {
        guard let place = members?.firstIndex(where: { $0.id == told.id }), let known = members?[place] else { return }
        let delivered: UInt64 = told.deliveredSeq ?? 0
        let read: UInt64 = told.readSeq ?? 0
        if type == "direct", delivered >= known.deliveredSeq ?? 0 {
            members?[place].missed = told.missed ?? known.missed
        }
        members?[place].deliveredSeq = max(known.deliveredSeq ?? 0, delivered, read)
        members?[place].readSeq = max(known.readSeq ?? 0, read)
    }
}

/// A seq that may be missing.
@propertyWrapper
struct OrZero: Codable, Equatable, Sendable {
    var wrappedValue: UInt64
    init(wrappedValue: UInt64) { self.wrappedValue = wrappedValue }
    init(from decoder: any Decoder) throws { wrappedValue = min(try UInt64(from: decoder), Message.seqs.upperBound) }
    func encode(to encoder: any Encoder) throws { try wrappedValue.encode(to: encoder) }
}

extension KeyedDecodingContainer {
    func decode(_ type: OrZero.Type, forKey key: Key) throws -> OrZero {
        try decodeIfPresent(type, forKey: key) ?? OrZero(wrappedValue: 0)
    }
}
