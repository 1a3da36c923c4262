enum ArchiveFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        LogRead.self, ReadableConversationsRead.self, ArchivedConversationRead.self, ArchivedMessagesRead.self,
    ]
}
