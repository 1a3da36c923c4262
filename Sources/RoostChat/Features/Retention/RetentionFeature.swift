enum RetentionFeature: Feature {
    static let commands: [any StoredCommand.Type] = [RaiseFloorsCommand.self, RaiseIDFloorsCommand.self]
    static let tables = [Removal.table]
}
