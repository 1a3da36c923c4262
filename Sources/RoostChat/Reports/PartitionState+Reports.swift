internal import RoostModel

/// Messages that operators should look at.
extension PartitionState {
    /// Per partition. Further reports are refused until operators close some.
    private static let maxReports = 1_000
    private static let maxReportsOfUser = 16
    /// UTF-8 bytes.
    private static let reasonBytes = 1_024

    /// Once for each user and message.
    mutating func reportMessage(
        _ report: MessageReport, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        guard canRead(report.reporter, report.conversation, report.seq) else { return .rejected(.unknownMessage) }
        guard report.reason.utf8.count <= Self.reasonBytes else { return .rejected(.invalid) }
        let own = reports.filter { $0.reporter == report.reporter }
        if own.contains(where: { $0.conversation == report.conversation && $0.seq == report.seq }) { return .done }
        guard reports.count < Self.maxReports, own.count < Self.maxReportsOfUser else {
            return .rejected(.limitExceeded)
        }
        var report = report
        report.reportedAt = stamp
        reports.insert(report, at: reports.lowerBound { Self.isReportedBefore($0, report) })
        output.changes.append(.report(report))
        return .done
    }

    mutating func closeReports(_ command: CloseReportsCommand, into output: inout ApplyOutput) {
        let isClosed = { (report: MessageReport) in
            report.conversation == command.conversation && report.seq == command.seq
        }
        output.changes += reports.filter(isClosed).map { .reportClosed($0) }
        reports.removeAll(where: isClosed)
    }

    static func isReportedBefore(_ a: MessageReport, _ b: MessageReport) -> Bool {
        (a.reportedAt, a.conversation, a.seq, a.reporter) < (b.reportedAt, b.conversation, b.seq, b.reporter)
    }
}
