/// Lists the commands, reads and tables of messages.
enum MessagesFeature: Feature {
    static let commands: [any StoredCommand.Type] = [ExpireSendOrdersCommand.self]
    static let reads: [any DeclaredRead.Type] = [
        BacklogRead.self, HistoryRead.self, MessageRead.self, OutlinesRead.self, MentionsRead.self, PinChangesRead.self,
        SeenMessage.self,
    ]
    static let tables: [CheckedTable] = [.messages, .messageChanges, .mentions, .expiring, .messageIDs, .sendOrders]
}
