/// Lists the read with which users search their messages.
enum SearchFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [SearchRead.self]
}
