enum ReportsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [MessageReport.self, CloseReportsCommand.self]
    static let reads: [any DeclaredRead.Type] = [ReportsRead.self]
    static let rows: [any TableRow.Type] = [MessageReport.self]
}
