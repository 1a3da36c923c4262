internal import NIOCore
public import RoostModel

/// Committed entries of a partition's log, for a backup. `invalid` if the log ends before `after`.
public struct LogRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var after: UInt64
    public init(after: UInt64) { self.after = after }

    public typealias Answer = LogPage
    static var tag: UInt8 { 128 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .log(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.after }, Self.init) }
}

/// Consecutive entries of a log. Backups are stored in this form.
public struct LogPage: Sendable, Equatable, WireRecord, BinaryCodable {
    public var entries: [RaftEntry]
    /// The log may be cut after this page: for every entry that was stripped so far, it has the one that stripped it.
    public var isLast: Bool
    public init(entries: [RaftEntry] = [], isLast: Bool = false) {
        self.entries = entries
        self.isLast = isLast
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.entries, $0.isLast) }, Self.init) }
}

/// Up to `limit` conversations in which a user can read something, including those they have left. Sorted by id.
public struct ReadableConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public var first: ConversationID?
    public static let limit = 1_000
    public init(of user: UserID, from first: ConversationID?) {
        self.user = user
        self.first = first
    }

    public typealias Answer = [ConversationID]
    static var tag: UInt8 { 129 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .readableConversations(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.first) }, Self.init) }
}

/// A conversation with up to `limit` of its current and former members, sorted by user.
public struct ArchivedConversationRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var conversation: ConversationID
    public var after: UserID?
    public static let limit = 500
    public init(_ conversation: ConversationID, after: UserID?) {
        self.conversation = conversation
        self.after = after
    }

    public typealias Answer = ArchivedConversation?
    static var tag: UInt8 { 130 }
    var home: HomePartition { .of(conversation) }
    public var request: ReadRequest { .archivedConversation(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.after) }, Self.init) }
}

/// The next messages of a conversation as they are now. The answer is empty at the end.
public struct ArchivedMessagesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var conversation: ConversationID
    /// If set, only what this user can read.
    public var reader: UserID?
    public var after: UInt64
    public init(of conversation: ConversationID, for reader: UserID?, after: UInt64) {
        self.conversation = conversation
        self.reader = reader
        self.after = after
    }

    public typealias Answer = [ArchivedMessage]
    static var tag: UInt8 { 131 }
    var home: HomePartition { .of(conversation) }
    public var request: ReadRequest { .archivedMessages(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.reader, $0.after) }, Self.init) }
}

public struct ArchivedMessage: Sendable, Equatable, WireRecord {
    public var message: Message
    public var reactions: [UserReactions]
    public init(_ message: Message, reactions: [UserReactions]) {
        self.message = message
        self.reactions = reactions
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.message, $0.reactions) }, Self.init) }
}
