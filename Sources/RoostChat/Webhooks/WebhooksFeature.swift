enum WebhooksFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [EventsRead.self, FeedsRead.self, SendPreviewRead.self]
}
