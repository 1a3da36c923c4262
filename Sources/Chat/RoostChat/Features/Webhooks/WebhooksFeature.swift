/// Lists the commands, reads and rows with which a partition's events are delivered to webhooks.
enum WebhooksFeature: Feature {
    static let commands: [any StoredCommand.Type] = [AdvanceFeedCommand.self, PauseFeedCommand.self]
    static let reads: [any DeclaredRead.Type] = [EventsRead.self, FeedsRead.self, SendPreviewRead.self]
    static let rows: [any TableRow.Type] = [FeedCursor.self]
}
