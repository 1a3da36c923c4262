public import RoostCore
package import RoostModel
package import RoostProtocol

package struct MemberSnapshot: Sendable, Equatable {
    package var user: UserID
    package var role: MemberRole
    /// Whether the user is still a member. It is false if they left or were removed.
    package var current: Bool
    /// The highest seq that any of the member's devices has acknowledged.
    package var delivered: UInt64 = 0
    /// The highest seq that the member has read.
    package var read: UInt64 = 0

    var withoutMarks: MemberSnapshot { MemberSnapshot(user: user, role: role, current: current) }
}

/// A conversation as the leader of its partition describes it to one viewer.
package struct ConversationSnapshot: Sendable, Equatable {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    package var description: String?
    /// The default lifetime of messages, in seconds. With 0, they never expire.
    package var ttl: UInt32 = 0
    /// When the conversation was created, in microseconds since 1970.
    package var createdAt: Int64
    package var lastSeq: UInt64
    /// The number of current members.
    package var memberCount: UInt32
    /// Some or all of the members, sorted by user.
    package var members: [MemberSnapshot]
    /// The viewer's own settings.
    package var settings = MemberSettings()
    package var reading: ReadingState?
    /// The conversation's rules and whether the viewer is silenced, or nil if all of that has its default value.
    package var access: ViewersAccess?

    /// Whether the conversation is in the viewer's list. One with a user whom the viewer has blocked is listed only as
    /// long as it has a message to show.
    package var isListed: Bool { settings.hiddenAbove == nil || reading == nil || reading?.lastMessage != nil }
}

/// The rules of a conversation, and the restriction that applies to the viewer.
package struct ViewersAccess: Sendable, Equatable, WireRecord {
    package var rules = ConversationRules()
    /// The time until which the viewer may not write, in microseconds since 1970.
    package var silencedUntil: Int64?

    package static var fields: some WireFields<Self> { FieldList({ ($0.rules, $0.silencedUntil) }, Self.init) }
}

/// How far a member has read a conversation, and what is still unread.
package struct ReadingState: Sendable, Equatable {
    package var readSeq: UInt64
    /// The number of unread messages. Changes such as edits do not count.
    package var unread: UInt64
    /// The number of unread messages that mention the member.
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

    /// The time by which the conversation is sorted in the viewer's list, in microseconds since 1970.
    package var activeAt: Int64
    /// The listed members to whom some messages were never sent, with the seqs of those messages.
    package var absences: [Absence]
    package var threads = ThreadCounts()
    /// A log index at or after the last change of the conversation that the viewer can see. It never falls, so a client
    /// can tell which of two copies is newer.
    package var revision: UInt64 = 0
    /// Whether the viewer's own last message was delivered to, or read by, all other members. It is set only in a
    /// *lean* list, which leaves out the members and their read marks.
    package var receipt: LastReceipt?
    var scheduled: ScheduledCounts = ScheduledCounts()
}

extension MissedSeqs: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.from, $0.to) }, Self.init(from:to:)) }
}
