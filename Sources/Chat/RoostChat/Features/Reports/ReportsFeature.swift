internal import RoostModel

/// Lists the commands, reads and rows with which users report messages to the operators.
enum ReportsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [MessageReport.self, CloseReportsCommand.self]
    static let reads: [any DeclaredRead.Type] = [ReportsRead.self, ReportedMessageRead.self]
    static let rows: [any TableRow.Type] = [MessageReport.self]

    /// Erases the reasons that a deleted account gave in its reports. The reports themselves stay for the operators.
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        for var report in state.reports where report.reporter == user {
            report.reason = ""
            state.resident[MessageReport.self].write(report, into: &output)
        }
    }
}
