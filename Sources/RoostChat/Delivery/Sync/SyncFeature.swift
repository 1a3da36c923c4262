enum SyncFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [SyncRequest.self]
}
