enum CursorsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [HideReceiptsCommand.self, AdvanceCursorsCommand.self]
}
