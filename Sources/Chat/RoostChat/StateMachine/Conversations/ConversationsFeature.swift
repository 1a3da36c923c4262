/// Lists the commands, reads and tables of conversations and their members.
enum ConversationsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        CreateConversationCommand.self, ChangeMembersCommand.self, HandOverCommand.self, ChangeConversationCommand.self,
        SetMemberSettingsCommand.self, SetBlockedCommand.self, ReopenDirectCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        ConversationRead.self, FormerMemberRead.self, ConversationsRead.self, ConversationListRead.self,
        ConversationCountRead.self, MembersRead.self, ConversationPageRead.self, UnfitHeirsRead.self,
        DirectSidesRead.self, DirectChatsRead.self, BlockersConversationsRead.self, GroupsRead.self,
    ]
    static let rows: [any TableRow.Type] = [DescriptionRow.self]
    static let tables: [CheckedTable] = [.conversations, .members, .memberships, .quotas]
    static var reconciliation: ReconciliationStep? { DirectSide.reconciliation }
}
