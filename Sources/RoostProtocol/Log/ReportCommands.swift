internal import NIOCore
public import RoostModel

/// A user's report of a message to the operators.
public struct MessageReport: Sendable, Equatable, StoredCommand, WireRecord {
    public var conversation: ConversationID
    public var seq: UInt64
    public var reporter: UserID
    public var reason: String
    /// Microseconds since 1970, by the log; 0 while it is proposed.
    public var reportedAt: Int64
    public init(
        conversation: ConversationID, seq: UInt64, reporter: UserID, reason: String, reportedAt: Int64 = 0
    ) {
        self.conversation = conversation
        self.seq = seq
        self.reporter = reporter
        self.reason = reason
        self.reportedAt = reportedAt
    }

    static var tag: CommandTag { .reportMessage }
    var home: HomePartition { .of(conversation) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.reporter, $0.reason, $0.reportedAt) }, Self.init)
    }
}

/// An operator has looked at all reports of a message.
public struct CloseReportsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var conversation: ConversationID
    public var seq: UInt64
    public init(of seq: UInt64, in conversation: ConversationID) {
        self.conversation = conversation
        self.seq = seq
    }

    static var tag: CommandTag { .closeReports }
    var home: HomePartition { .of(conversation) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq) }) { Self(of: $1, in: $0) }
    }
}
