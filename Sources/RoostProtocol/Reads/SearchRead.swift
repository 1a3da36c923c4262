internal import NIOCore
public import RoostModel

/// Finds messages that `user` may read. Every word of `text` must be a prefix of a word in the message.
public struct SearchRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var text: String
    public var user: UserID
    /// Nil searches all of the user's conversations.
    public var conversation: ConversationID?
    /// Only what was sent earlier; microseconds since 1970.
    public var before: Int64
    public var limit: UInt32
    public init(for text: String, by user: UserID, in conversation: ConversationID?, before: Int64, limit: UInt32) {
        self.text = text
        self.user = user
        self.conversation = conversation
        self.before = before
        self.limit = limit
    }

    public typealias Answer = SearchPage
    static var tag: UInt8 { 40 }
    var home: HomePartition { conversation.map { .of($0) } ?? .given }
    public var request: ReadRequest { .search(self) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.text, $0.user, $0.conversation, $0.before, $0.limit) }, Self.init)
    }
}

public struct SearchPage: Sendable, Equatable, WireRecord {
    /// Newest first.
    public var messages: [Message]
    /// The search is complete back to this time. Nil if there are no older results.
    public var reached: Int64?
    public init(messages: [Message] = [], reached: Int64? = nil) {
        self.messages = messages
        self.reached = reached
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.messages, $0.reached) }, Self.init) }
}
