enum AccountsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ChangeAccountCommand.self, AccountRecord.self, RevokeTokensCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        AccountRead.self, AccountsRead.self, WelcomesRead.self, PeopleRead.self, FindPeopleRead.self, ContactsRead.self,
        LeftoversRead.self,
    ]
    static let tables: [CheckedTable] = [.accounts, .names]
}
