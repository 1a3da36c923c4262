enum CursorsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [HideReceiptsCommand.self, AdvanceCursorsCommand.self]
    static let reads: [any DeclaredRead.Type] = [CursorsRead.self, UnacknowledgedRead.self, BacklogSizesRead.self]
    static let rows: [any TableRow.Type] = [ReceiptsHidden.self]
    static let tables: [CheckedTable] = [.cursors]
}
