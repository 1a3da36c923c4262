internal import RoostModel

/// Lists the read and the table with which users react to messages with emoji.
enum ReactionsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [ReactionsRead.self]
    static let tables: [CheckedTable] = [ReactionChange.table]
    static let extensions: [any MessageExtension.Type] = [ReactionsExtension.self]
}

private enum ReactionsExtension: MessageExtension {
    static var tables: [(table: CheckedTable, column: String)] { [(ReactionChange.table, "target")] }
}
