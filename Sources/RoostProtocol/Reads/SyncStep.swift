internal import NIOCore
public import RoostModel

/// A step through what a user may read in a partition: conversation after conversation, each from its oldest wanted message
/// on. Small steps, so that others' work passes between them.
public struct SyncRequest: Sendable, Equatable, DeclaredRead, WireRecord {
    public struct Place: Sendable, Hashable {
        public var conversation: ConversationID
        /// The last seq already read.
        public var seq: UInt64
        public init(conversation: ConversationID, seq: UInt64) {
            self.conversation = conversation
            self.seq = seq
        }
    }
    public var user: UserID
    /// Only messages sent after this, in microseconds since 1970.
    public var after: Int64
    /// Only messages sent up to this time. Nil means now.
    public var through: Int64?
    /// Where the step begins; nil: with the first conversation.
    public var place: Place?
    /// Only these conversations. Empty means all.
    public var conversations: [ConversationID]
    /// Messages; 0 asks only whether there may be some.
    public var limit: UInt32
    public init(
        user: UserID, after: Int64, through: Int64? = nil, place: Place? = nil, conversations: [ConversationID] = [],
        limit: UInt32
    ) {
        self.user = user
        self.after = after
        self.through = through
        self.place = place
        self.conversations = conversations
        self.limit = limit
    }

    public typealias Answer = SyncReply
    static var tag: UInt8 { 8 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .sync(self) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.after, $0.through, $0.place, $0.conversations, $0.limit) }, Self.init)
    }
}

public struct SyncReply: Sendable, Equatable, WireRecord {
    public var messages: [Message]
    /// The request's `through`, or the newest message's time. Future messages have a later time.
    public var through: Int64
    /// Where the next step begins; nil: nothing is left up to `through`.
    public var next: SyncRequest.Place?
    public init(messages: [Message], through: Int64, next: SyncRequest.Place?) {
        self.messages = messages
        self.through = through
        self.next = next
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.messages, $0.through, $0.next) }, Self.init) }
}

extension SyncRequest.Place: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }, Self.init) }
}
