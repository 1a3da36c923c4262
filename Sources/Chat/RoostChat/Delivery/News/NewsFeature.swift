/// News tells a session that something other than a conversation's numbered events is out of date: a profile, a
/// conversation's description, receipts, an account or the team. See
/// docs/internals/decisions/0072-news-is-never-lost.md.
enum NewsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [SettleTouchesCommand.self]
    static let reads: [any DeclaredRead.Type] = [OwedTouchesRead.self, ReceiptFramesRead.self]
    static let rows: [any TableRow.Type] = [OwedTouch.self]
}
