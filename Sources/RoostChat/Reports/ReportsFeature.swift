enum ReportsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [MessageReport.self, CloseReportsCommand.self]
}
