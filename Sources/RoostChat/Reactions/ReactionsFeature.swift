enum ReactionsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [ReactionsRead.self]
    static let tables: [CheckedTable] = [.reactions]
}
