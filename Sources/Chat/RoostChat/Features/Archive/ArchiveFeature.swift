/// Registers the commands and reads that backups, exports and imports use.
enum ArchiveFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ArchivedConversation.self, RestrictImportCommand.self, HandOverImportCommand.self, ImportAbsenceCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        ReadableConversationsRead.self, ArchivedConversationRead.self, ArchivedMessagesRead.self,
        AppliedIndexRead.self, OpenSnapshotRead.self, SnapshotPieceRead.self, CloseSnapshotRead.self,
        ConversationIDsRead.self, ConversationEndRead.self,
    ]
}
