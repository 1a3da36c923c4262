internal import RoostModel

/// A user in the JSON form that nodes send. In a list of members, the record also has a role, and *marks*: the seqs up
/// to which messages were delivered to the member and read by them.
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

    /// A range of seqs that were not sent to a member. Both ends are included.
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

/// A conversation in the JSON form that nodes send, plus the fields that only the device keeps. For a conversation that
/// the user has left, nodes send only the id and the user's own settings.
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
    var isClosed: Bool?
    var isGroupChat: Bool?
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
    /// The time of the latest activity, by which the list of conversations is sorted.
    var activeAt: Double?
    @OrZero var lastSeq: UInt64 = 0
    @OrZero var readSeq: UInt64 = 0
    @OrZero var clearedTo: UInt64 = 0
    /// The number of unread messages. It is nil in a copy from a node that could not look up the counts.
    var unread: Int?
    var mentions: Int?
    /// The number of unread replies in followed threads.
    var threadUnread: Int?
    var threadMentions: Int?
    var totalUnread: Int?
    /// The part of `totalUnread` that counts under the notification level `mentions`.
    var priorityUnread: Int?
    var notify: String?
    var scheduled: ScheduledSummary?
    /// Orders the copies of this conversation. It is nil in those that version 1.2 or earlier has stored.
    var revision: UInt64?
    /// The revision of the last copy that had `members`.
    @OrZero var membersRevision: UInt64 = 0
    /// The seq of the user's last message, if all other members have read it or received it, respectively. Nodes send
    /// these only in a lean row, which lacks the members' marks (see `isLeanRow`).
    var readByAll: UInt64?, deliveredToAll: UInt64?
    var ownMark: OwnReadMark?
    /// How far the user has read. This may be beyond the read mark, which stays before a message that is still being
    /// streamed.
    @OrZero var seenTo: UInt64 = 0
    /// The `readSeq` that the device assumed when the user sent a message while earlier ones were unread. A node may
    /// not agree.
    var presumedReadSeq: UInt64?
    var threadMarks: [WaitingMark]?
    /// The unread messages that are known to have an expiry time.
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
        case priorityUnread = "priority_unread", notify, scheduled, isClosed = "closed", isGroupChat = "group_chat"
    }

    /// Whether this is a lean row: a short form for lists, whose `members` has only the user's own membership.
    var isLeanRow: Bool { name != nil && members?.count == 1 && memberCount ?? 0 > 1 }
    var hasRowTick: Bool { readByAll != nil || deliveredToAll != nil }
    var hasLeft: Bool { left == true }
    var nextExpiry: Double? {
        ((expiring ?? []).map(\.at) + [lastMessage.flatMap { $0.isDeleted ? nil : $0.expiresAt }].compactMap { $0 })
            .min()
    }

    /// Merges in a copy from a node. The higher revision wins, and of equal revisions the copy that arrived later. A
    /// copy without a revision always wins.
    mutating func take(_ told: Self) {
        clearedTo = max(clearedTo, told.clearedTo)
        var marks = told.members ?? []
        if told.isLeanRow, let own = marks.first, told.revision ?? .max >= membersRevision {
            // The other members stay until the chat is opened, so that the chat can show names and delivery status
            // without a connection too.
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
        mutedUntil = told.mutedUntil
        archived = told.archived
        pinned = told.pinned
        left = told.left
        notify = told.notify
        // A copy without unread counts may lack `scheduled` too, although there are scheduled messages.
        if told.scheduled != nil || told.unread != nil || told.hasLeft { scheduled = told.scheduled }
        guard told.type != nil else { return }
        type = told.type
        name = told.name
        avatar = told.avatar
        description = told.description
        ttl = told.ttl
        visibility = told.visibility
        history = told.history
        slowSeconds = told.slowSeconds
        membersAdd = told.membersAdd
        isClosed = told.isClosed
        isGroupChat = told.isGroupChat
        createdAt = told.createdAt
        memberCount = told.memberCount
        silencedUntil = told.silencedUntil
        guard told.unread != nil else { return }
        lastSeq = told.lastSeq
        lastMessage = told.lastMessage
        activeAt = told.activeAt
        readSeq = told.readSeq
        unread = told.unread
        mentions = told.mentions
        totalUnread = told.totalUnread
        threadUnread = told.threadUnread
        threadMentions = told.threadMentions
        priorityUnread = told.priorityUnread
        // A lean row's delivery status can fall back when a disabled member is enabled, so it is replaced and not
        // merged. A full copy has the members' marks instead.
        readByAll = told.readByAll ?? (told.members == nil ? readByAll : nil)
        deliveredToAll = told.deliveredToAll ?? (told.members == nil ? deliveredToAll : nil)
        forgetMarkIfReached()
    }

    /// Changes `lastMessage`, if that is the message with this seq.
    mutating func update(_ seq: UInt64, _ change: (MessageRecord) -> MessageRecord) {
        if let last = lastMessage, last.seq == seq { lastMessage = change(last) }
    }

    /// Raises a member's delivery and read marks. In a direct conversation, the marks come with the seqs that the
    /// member has missed.
    mutating func mark(_ told: PersonRecord) {
        guard let place = members?.firstIndex(where: { $0.id == told.id }), let known = members?[place] else { return }
        let delivered = told.deliveredSeq ?? 0
        let read = told.readSeq ?? 0
        if type == "direct", delivered >= known.deliveredSeq ?? 0 {
            members?[place].missed = told.missed ?? known.missed
        }
        members?[place].deliveredSeq = max(known.deliveredSeq ?? 0, delivered, read)
        members?[place].readSeq = max(known.readSeq ?? 0, read)
    }
}

/// A seq that is decoded as 0 if the JSON lacks it.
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
