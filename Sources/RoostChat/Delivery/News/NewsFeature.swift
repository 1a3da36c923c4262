/// News tells a session that something which is no numbered event is out of date: a profile, a conversation's description,
/// receipts, an account or the team. See docs/internals/decisions/0072-news-is-never-lost.md.
package enum News {
    /// The version of the peer protocol from which on news is numbered, and repeated after a loss.
    package static let since: UInt16 = 6
}

enum NewsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [SettleTouchesCommand.self]
    static let reads: [any DeclaredRead.Type] = [OwedTouchesRead.self, ReceiptFramesRead.self]
    static let rows: [any TableRow.Type] = [OwedTouch.self]
}
