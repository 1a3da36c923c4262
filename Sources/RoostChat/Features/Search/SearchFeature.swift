enum SearchFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [SearchRead.self]
}
