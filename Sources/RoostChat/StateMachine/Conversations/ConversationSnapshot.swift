public import RoostCore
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

/// A conversation as its leader knows it.
package struct ConversationSnapshot: Sendable, Equatable {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    package var description: String?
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

    /// A conversation with a blocked user is in the viewer's list only as long as it has a message to show.
    package var isListed: Bool { settings.hiddenAbove == nil || reading == nil || reading?.lastMessage != nil }
}

/// The rules of a conversation, and how they bind the viewer.
package struct ViewersAccess: Sendable, Equatable, WireRecord {
    package var rules = ConversationRules()
    /// Microseconds since 1970.
    package var silencedUntil: Int64?

    package static var fields: some WireFields<Self> { FieldList({ ($0.rules, $0.silencedUntil) }, Self.init) }
}

/// How far a member has read a conversation, and what is left.
package struct ReadingState: Sendable, Equatable {
    package var readSeq: UInt64
    /// Messages, changes not counted.
    package var unread: UInt64
    /// Of these, those that mention the member.
    package var mentions: UInt64
    @OutOfLine package var lastMessage: Message?
    package var details: ReadingDetails?
    package init(
        readSeq: UInt64, unread: UInt64, mentions: UInt64, lastMessage: Message?, details: ReadingDetails? = nil
    ) {
        self.readSeq = readSeq
        self.unread = unread
        self.mentions = mentions
        self.details = details
        self.lastMessage = lastMessage
    }
}

/// What a client needs in order to sort its list and to show receipts as the nodes do.
package struct ReadingDetails: Sendable, Equatable {
    package struct Absence: Sendable, Equatable, WireRecord {
        package var user: UserID
        package var missed: [MissedSeqs]

        package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.missed) }, Self.init) }
    }

    /// The conversation's place in the viewer's list, in microseconds since 1970.
    package var activeAt: Int64
    /// The members of the snapshot who have missed something.
    package var absences: [Absence]
    package var threads = ThreadCounts()
    /// See `ChangeJournal.revision`.
    package var revision: UInt64 = 0
    /// Only a lean row has it, in place of the members' marks.
    package var receipt: LastReceipt?
    var scheduled: ScheduledCounts = ScheduledCounts()
}

extension MissedSeqs: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.from, $0.to) }, Self.init(from:to:)) }
}
