package import RoostModel
package import RoostProtocol

/// A conversation as it is stored, without its members and messages.
package struct ConversationRow: Sendable, Equatable {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    /// The default lifetime of messages, in seconds. With 0, they never expire.
    package var ttl: UInt32
    /// When the conversation was created, in microseconds since 1970.
    package var createdAt: Int64
    /// The user against whose quota the conversation counts, even after its owner changes.
    package var creator: UserID
    /// A stable hash of the parameters with which the conversation was created. A retry with other parameters is
    /// refused as a conflict.
    package var parametersHash: UInt64
    package var lastSeq: UInt64
    package var lastSentAt: Int64
    /// The number of the newest message. Unlike a seq, it counts only messages, and not changes such as edits.
    package var lastNumber: UInt64
    package var lastMessageAt: Int64
    package var retention: ConversationRetention
    package init(
        id: ConversationID, type: ConversationType, name: String?, avatar: String? = nil, ttl: UInt32 = 0,
        createdAt: Int64, creator: UserID, parametersHash: UInt64, lastSeq: UInt64, lastSentAt: Int64,
        lastNumber: UInt64 = 0,
        lastMessageAt: Int64 = 0,
        retention: ConversationRetention = .init()
    ) {
        self.id = id
        self.type = type
        self.name = name
        self.avatar = avatar
        self.ttl = ttl
        self.createdAt = createdAt
        self.creator = creator
        self.parametersHash = parametersHash
        self.lastSeq = lastSeq
        self.lastSentAt = lastSentAt
        self.lastNumber = lastNumber
        self.lastMessageAt = lastMessageAt
        self.retention = retention
    }
}

/// How much of a conversation's history has been removed by retention, which deletes old messages.
package struct ConversationRetention: Sendable, Equatable {
    /// The content of messages up to this seq is removed.
    package var floor: UInt64 = 0
    /// The ids of messages up to this seq are forgotten. It is never above `floor`.
    package var idFloor: UInt64 = 0
    /// An earlier value of `floor`, which was reached at the time `markAt`. The ids up to this seq are the next to be
    /// forgotten. It is 0 if no ids are waiting.
    package var markSeq: UInt64 = 0
    package var markAt: Int64 = 0
    package init(floor: UInt64 = 0, idFloor: UInt64 = 0, markSeq: UInt64 = 0, markAt: Int64 = 0) {
        self.floor = floor
        self.idFloor = idFloor
        self.markSeq = markSeq
        self.markAt = markAt
    }
}

/// A current or former member, who may read what was sent during their memberships.
package struct MemberRow: Sendable, Equatable {
    package var user: UserID
    package var role: MemberRole
    /// The seq ranges of the user's memberships, in order. For a current member, the last range has no end.
    package var ranges: [SeqRange]
    /// Whether the member has sent a message since they joined. It is false for a former member.
    package var hasWritten: Bool
    package var settings: MemberSettings
    package var isCurrent: Bool { ranges.last?.through == nil && !ranges.isEmpty }
    package init(
        user: UserID, role: MemberRole, ranges: [SeqRange], hasWritten: Bool = false, settings: MemberSettings = .init()
    ) {
        self.user = user
        self.role = role
        self.ranges = ranges
        self.hasWritten = hasWritten
        self.settings = settings
    }
}

/// The seqs above `after`, up to and including `through`. If `through` is nil, the range has no end.
package struct SeqRange: Sendable, Equatable {
    package var after: UInt64
    package var through: UInt64?
    package init(after: UInt64, through: UInt64?) {
        self.after = after
        self.through = through
    }
    package func contains(_ seq: UInt64) -> Bool { seq > after && seq <= (through ?? .max) }
}

extension CheckedTable {
    package static let conversations = CheckedTable(
        9, "conversations", key: ["conversation"],
        values: [
            "type", "name", "avatar", "created_at", "creator", "parameters_hash", "floor", "id_floor", "mark_seq",
            "mark_at", "ttl",
        ])
    package static let members = CheckedTable(
        10, "members", key: ["conversation", "user"], values: ["role", "ranges", "has_written", "settings"])
    package static let memberships = CheckedTable(29, "memberships", key: ["partition", "user", "id"])
    package static let quotas = CheckedTable(
        30, "quotas", key: ["partition", "user"], values: ["conversations", "members"])
}
