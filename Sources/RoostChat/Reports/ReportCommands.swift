internal import NIOCore
package import RoostCore
package import RoostModel

/// A user's report of a message to the operators.
package struct MessageReport: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var reporter: UserID
    package var reason: String
    /// Microseconds since 1970, by the log; 0 while it is proposed.
    package var reportedAt: Int64
    package init(
        conversation: ConversationID, seq: UInt64, reporter: UserID, reason: String, reportedAt: Int64 = 0
    ) {
        self.conversation = conversation
        self.seq = seq
        self.reporter = reporter
        self.reason = reason
        self.reportedAt = reportedAt
    }

    package static let tag = CommandTag(24, "reportMessage")
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, reporter) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.reporter, $0.reason, $0.reportedAt) }, Self.init)
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.reportMessage(self, at: stamp, into: &output)
    }
}

/// An operator has looked at all reports of a message.
package struct CloseReportsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package init(of seq: UInt64, in conversation: ConversationID) {
        self.conversation = conversation
        self.seq = seq
    }

    package static let tag = CommandTag(25, "closeReports")
    package var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq) }) { Self(of: $1, in: $0) }
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.closeReports(self, into: &output)
        return .done
    }
}
