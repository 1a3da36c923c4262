package import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

package struct MemberSnapshot: Sendable, Equatable {
    package var user: UserID
    package var role: MemberRole
    /// False for one who left or was removed.
    package var current: Bool
    /// The highest seq that any of their devices has acknowledged, and the highest that they have read.
    package var delivered: UInt64 = 0
    package var read: UInt64 = 0
}

/// A list has thousands of them.
extension MemberSnapshot: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        role.encode(into: &buffer)
        buffer.writeFlag(current)
        buffer.writeVarint(delivered)
        buffer.writeVarint(read)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        self.init(
            user: try buffer.read(), role: try buffer.read(), current: try buffer.read(), delivered: try buffer.read(),
            read: try buffer.read())
    }
}

/// A conversation as its leader knows it.
package struct ConversationSnapshot: Sendable, Equatable, WireRecord {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    /// The default lifetime of messages, in seconds. 0 keeps them.
    package var ttl: UInt32 = 0
    /// Microseconds since 1970.
    package var createdAt: Int64
    package var lastSeq: UInt64
    /// How many are members now.
    package var memberCount: UInt32
    /// Some of them, sorted by user.
    package var members: [MemberSnapshot]
    /// The viewer's own settings.
    package var settings = MemberSettings()
    package var reading: ReadingState?
    /// Nil while it has its default.
    package var access: ViewersAccess?

    package static var fields: some WireFields<Self> {
        FieldList(
            {
                (
                    $0.id, $0.type, $0.name, $0.avatar, $0.ttl, $0.createdAt, $0.lastSeq, $0.memberCount, $0.members,
                    $0.settings, Widened($0.reading, $0.access)
                )
            },
            {
                Self(
                    id: $0, type: $1, name: $2, avatar: $3, ttl: $4, createdAt: $5, lastSeq: $6, memberCount: $7,
                    members: $8, settings: $9, reading: $10.first, access: $10.second)
            })
    }
}

/// The rules of a conversation, and how they bind the viewer.
package struct ViewersAccess: Sendable, Equatable, WireRecord {
    package var rules = ConversationRules()
    /// Microseconds since 1970.
    package var silencedUntil: Int64?

    package static var fields: some WireFields<Self> { FieldList({ ($0.rules, $0.silencedUntil) }, Self.init) }
}

/// How far a member has read a conversation, and what is left.
package struct ReadingState: Sendable, Equatable, WireRecord {
    package var readSeq: UInt64
    /// Messages, changes not counted.
    package var unread: UInt64
    /// Of these, those that mention the member.
    package var mentions: UInt64
    package var lastMessage: Message?
    package init(readSeq: UInt64, unread: UInt64, mentions: UInt64, lastMessage: Message?) {
        (self.readSeq, self.unread, self.mentions, self.lastMessage) = (readSeq, unread, mentions, lastMessage)
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.readSeq, $0.unread, $0.mentions, $0.lastMessage) }, Self.init)
    }
}

extension MemberSettings: WireRecord, BinaryCodable {
    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.mutedUntil, $0.isArchived, $0.isPinned, $0.clearedTo, $0.hiddenAbove, $0.hidden, $0.isGone) },
            Self.init)
    }
}
