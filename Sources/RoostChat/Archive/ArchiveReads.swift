internal import NIOCore
package import RoostCore
package import RoostModel

/// Committed entries of a partition's log, for a backup. `invalid` if the log ends before `after`.
package struct LogRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var after: UInt64
    package init(after: UInt64) { self.after = after }

    package typealias Answer = LogPage
    static var tag: UInt8 { 128 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .log(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.after }, Self.init) }
}

/// Consecutive entries of a log. Backups are stored in this form.
package struct LogPage: Sendable, Equatable, WireRecord, BinaryCodable {
    package var entries: [RaftEntry]
    /// The log may be cut after this page: for every entry that was stripped so far, it has the one that stripped it.
    package var isLast: Bool
    package init(entries: [RaftEntry] = [], isLast: Bool = false) {
        self.entries = entries
        self.isLast = isLast
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.entries, $0.isLast) }, Self.init) }
}

/// Up to `limit` conversations in which a user can read something, including those they have left. Sorted by id.
package struct ReadableConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var first: ConversationID?
    package static let limit = 1_000
    package init(of user: UserID, from first: ConversationID?) {
        self.user = user
        self.first = first
    }

    package typealias Answer = [ConversationID]
    static var tag: UInt8 { 129 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .readableConversations(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.first) }, Self.init) }
}

/// A conversation with up to `limit` of its current and former members, sorted by user.
package struct ArchivedConversationRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var after: UserID?
    package static let limit = 500
    package init(_ conversation: ConversationID, after: UserID?) {
        self.conversation = conversation
        self.after = after
    }

    package typealias Answer = ArchivedConversation?
    static var tag: UInt8 { 130 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .archivedConversation(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.after) }, Self.init) }
}

/// The next messages of a conversation as they are now. The answer is empty at the end.
package struct ArchivedMessagesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    /// If set, only what this user can read.
    package var reader: UserID?
    package var after: UInt64
    package init(of conversation: ConversationID, for reader: UserID?, after: UInt64) {
        self.conversation = conversation
        self.reader = reader
        self.after = after
    }

    package typealias Answer = [ArchivedMessage]
    static var tag: UInt8 { 131 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .archivedMessages(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.reader, $0.after) }, Self.init)
    }
}

package struct ArchivedMessage: Sendable, Equatable, WireRecord {
    package var message: Message
    package var reactions: [UserReactions]
    package init(_ message: Message, reactions: [UserReactions]) {
        self.message = message
        self.reactions = reactions
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.message, $0.reactions) }, Self.init) }
}
