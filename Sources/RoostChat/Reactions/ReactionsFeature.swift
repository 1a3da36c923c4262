enum ReactionsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [ReactionsRead.self]
}
