package import RoostCore
package import RoostModel

/// A user's report of a message to the operators.
package struct MessageReport: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var reporter: UserID
    package var reason: String
    /// Microseconds since 1970, by the log; 0 while it is proposed.
    package var reportedAt: Int64
    /// The protocol version whose rules apply. From version 7 on, the reason may be longer.
    package var revision: UInt16 = PeerFrameCodec.roost2
    package init(
        conversation: ConversationID, seq: UInt64, reporter: UserID, reason: String, reportedAt: Int64 = 0
    ) {
        self.conversation = conversation
        self.seq = seq
        self.reporter = reporter
        self.reason = reason
        self.reportedAt = reportedAt
    }

    /// Per partition. Further reports are refused until operators close some.
    static let maxReports = 1_000
    static let maxReportsOfUser = 16
    /// The longest reason, in bytes of UTF-8. 1,024 characters of any script fit.
    package static let maxReasonBytes: Int = 4_096
    /// The longest reason before protocol version 7.
    private static let formerReasonBytes: Int = 1_024

    package static let tag = CommandTag(24, "reportMessage")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [(7, CommandTag(151, "reportMessage7"))]
    package var neededVersion: UInt16 {
        reason.utf8.count > Self.formerReasonBytes ? PeerFrameCodec.roost2 : Self.since
    }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, reporter) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.reporter, $0.reason, $0.reportedAt) }, Self.init)
    }

    /// Once for each user and message.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard state.canRead(reporter, conversation, seq) else { return .rejected(.unknownMessage) }
        let maxBytes = revision >= 7 ? Self.maxReasonBytes : Self.formerReasonBytes
        guard reason.utf8.count <= maxBytes else { return .rejected(.invalid) }
        let own = state.reports.filter { $0.reporter == reporter }
        if own.contains(where: { $0.conversation == conversation && $0.seq == seq }) { return .done }
        guard state.reports.count < Self.maxReports, own.count < Self.maxReportsOfUser else {
            return .rejected(.limitExceeded)
        }
        // The row does not store the revision, so it is made anew, as it would be loaded.
        let report = Self(conversation: conversation, seq: seq, reporter: reporter, reason: reason, reportedAt: stamp)
        state.resident[MessageReport.self].write(report, into: &output)
        return .done
    }

    /// Also of a closed report, so that it does not matter when a replica asks.
    package func remains(of entry: AppliedEntry, in tables: some RowLookup) -> Remains {
        let remnant = Self(conversation: conversation, seq: seq, reporter: reporter, reason: "")
        return .remnant(Command(remnant.revised(for: revision)))
    }
}

extension MessageReport: SortedRow {
    package static let table = CheckedTable(
        24, "reports", key: ["partition", "conversation", "seq", "reporter"], values: ["reason", "reported_at"])

    package var keyCells: [Cell] { [.id(conversation), .bits(seq), .id(reporter)] }
    package var valueCells: [Cell] { [.text(reason), .integer(reportedAt)] }

    package init(columns row: some StoredColumns) throws {
        try self.init(
            conversation: ConversationID(row.uuid(1)), seq: row.bits(2), reporter: UserID(row.uuid(3)),
            reason: row.text(4), reportedAt: row.integer(5))
    }

    /// Its time never changes, so it may come first.
    package func precedes(_ other: Self) -> Bool {
        (reportedAt, conversation, seq, reporter) < (other.reportedAt, other.conversation, other.seq, other.reporter)
    }
}

extension PartitionState {
    /// Messages that operators should look at, the oldest report first.
    package var reports: [MessageReport] { resident[MessageReport.self].rows }
}

/// An operator has looked at all reports of a message.
package struct CloseReportsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package init(of seq: UInt64, in conversation: ConversationID) {
        (self.conversation, self.seq) = (conversation, seq)
    }

    package static let tag = CommandTag(25, "closeReports")
    package var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq) }) { Self(of: $1, in: $0) }
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for report in state.reports where report.conversation == conversation && report.seq == seq {
            state.resident[MessageReport.self].delete(report, into: &output)
        }
        return .done
    }
}
