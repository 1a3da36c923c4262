/// Registers the read with which a client fetches, step by step, the messages of all its conversations in a partition.
enum SyncFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [SyncRequest.self]
}
