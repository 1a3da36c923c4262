enum ConversationsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        ConversationRead.self, FormerMemberRead.self, ConversationsRead.self, ConversationListRead.self,
        ConversationCountRead.self, MembersRead.self, CursorsRead.self,
    ]
}
