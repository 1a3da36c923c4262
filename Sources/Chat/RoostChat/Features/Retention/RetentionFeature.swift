/// Lists the commands and the table with which old messages are removed.
enum RetentionFeature: Feature {
    static let commands: [any StoredCommand.Type] = [RaiseFloorsCommand.self, RaiseIDFloorsCommand.self]
    static let tables = [Removal.table]
}
