package import RoostModel
package import RoostProtocol

package struct ConversationRow: Sendable, Equatable {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    /// The default lifetime of messages, in seconds. 0 keeps them.
    package var ttl: UInt32
    /// Microseconds since 1970.
    package var createdAt: Int64
    /// The user whose quota it counts against, even after the owner changes.
    package var creator: UserID
    /// Stable hash of the parameters it was made with: a retry with others is a conflict.
    package var parametersHash: UInt64
    package var lastSeq: UInt64
    package var lastSentAt: Int64
    /// The number of the newest message. Changes do not count.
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

/// How much of a conversation retention has removed.
package struct ConversationRetention: Sendable, Equatable {
    /// The content of messages up to this seq is removed.
    package var floor: UInt64 = 0
    /// The ids of messages up to this seq are forgotten; at most `floor`.
    package var idFloor: UInt64 = 0
    /// An earlier floor and when it was reached. Its ids are the next to be forgotten. 0 if there is none.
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
    /// The seq ranges of their memberships, in order. The last is open for a current member.
    package var ranges: [SeqRange]
    /// They have sent a message since they joined; false for a former member.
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

/// `after` < seq <= `through`; open-ended where `through` is nil.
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
