/// Lists the commands, reads and tables that track how far devices have received conversations, and how far users have
/// read them.
enum CursorsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [HideReceiptsCommand.self, AdvanceCursorsCommand.self]
    static let reads: [any DeclaredRead.Type] = [
        CursorsRead.self, UnacknowledgedRead.self, BacklogSizesRead.self, HiddenReceiptsRead.self,
    ]
    static let rows: [any TableRow.Type] = [ReceiptsHidden.self]
    static let tables: [CheckedTable] = [.cursors]
    static var reconciliation: ReconciliationStep? { HiddenReceiptsRead.reconciliation }
}
