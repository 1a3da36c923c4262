internal import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

/// As one of its members sees it; without a viewer: as an operator does.
package struct ConversationRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID?
    package init(_ conversation: ConversationID, for viewer: UserID?) {
        self.conversation = conversation
        self.viewer = viewer
    }

    package typealias Answer = ConversationSnapshot?
    static var tag: UInt8 { 5 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .conversation(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.viewer) }, Self.init) }
}

/// A former member's own settings. Nil for a current member, and for a stranger.
package struct FormerMemberRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package init(_ user: UserID, of conversation: ConversationID) {
        self.conversation = conversation
        self.user = user
    }

    package typealias Answer = MemberSettings?
    static var tag: UInt8 { 41 }
    static var since: UInt16 { 2 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .formerMember(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.conversation) }, Self.init) }
}

/// Several conversations as this user sees them. Omits those that the user is not in.
package struct ConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversations: [ConversationID]
    package var viewer: UserID
    package init(_ conversations: [ConversationID], for viewer: UserID) {
        self.conversations = conversations
        self.viewer = viewer
    }

    package typealias Answer = [ConversationSnapshot]
    static var tag: UInt8 { 6 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .conversations(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversations, $0.viewer) }, Self.init) }
}

/// The list positions of the user's conversations in this partition, starting after `after`.
package struct ConversationListRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var after: ConversationPlace?
    package var limit: UInt32
    package init(of user: UserID, after: ConversationPlace?, limit: UInt32) {
        self.user = user
        self.after = after
        self.limit = limit
    }

    package typealias Answer = [ConversationPlace]
    static var tag: UInt8 { 26 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .conversationList(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.after, $0.limit) }, Self.init) }
}

/// A conversation's position in its members' lists, which are sorted by latest activity.
package struct ConversationPlace: Sendable, Hashable, Comparable, WireRecord, BinaryCodable {
    /// When something was sent last, or it was made; microseconds since 1970.
    package var activeAt: Int64
    package var conversation: ConversationID
    package init(activeAt: Int64, conversation: ConversationID) {
        self.activeAt = activeAt
        self.conversation = conversation
    }
    package static func < (a: Self, b: Self) -> Bool {
        (b.activeAt, a.conversation) < (a.activeAt, b.conversation)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.activeAt, $0.conversation) }, Self.init) }
}

/// How many of the partition's conversations the user is in.
package struct ConversationCountRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package init(of user: UserID) { self.user = user }

    package typealias Answer = UInt64
    static var tag: UInt8 { 27 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .conversationCount(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }
}

/// A page of members. The viewer must be a member.
package struct MembersRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID
    package var after: UserID?
    package var limit: UInt32
    package init(of conversation: ConversationID, for viewer: UserID, after: UserID?, limit: UInt32) {
        self.conversation = conversation
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    package typealias Answer = [MemberSnapshot]?
    static var tag: UInt8 { 28 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .members(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.viewer, $0.after, $0.limit) }, Self.init)
    }
}

/// For operators: a page of current and former members, with their devices' cursors.
package struct CursorsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var after: UserID?
    package init(in conversation: ConversationID, after: UserID?) {
        self.conversation = conversation
        self.after = after
    }

    package typealias Answer = ConversationCursors?
    static var tag: UInt8 { 10 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .cursors(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.after) }, Self.init) }
}

package struct ConversationCursors: Sendable, Equatable, WireRecord {
    package var conversation: ConversationSnapshot
    package var cursors: [CursorAdvance]
    package init(conversation: ConversationSnapshot, cursors: [CursorAdvance]) {
        self.conversation = conversation
        self.cursors = cursors
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.cursors) }, Self.init) }
}
