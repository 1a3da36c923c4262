internal import RoostModel

enum ReportsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [MessageReport.self, CloseReportsCommand.self]
    static let reads: [any DeclaredRead.Type] = [ReportsRead.self, ReportedMessageRead.self]
    static let rows: [any TableRow.Type] = [MessageReport.self]

    /// The report stays for the operators, without the user's words.
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        for var report in state.reports where report.reporter == user {
            report.reason = ""
            state.resident[MessageReport.self].write(report, into: &output)
        }
    }
}
