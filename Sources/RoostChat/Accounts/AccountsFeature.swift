enum AccountsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ChangeAccountCommand.self, AccountRecord.self, RevokeTokensCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        AccountRead.self, AccountsRead.self, WelcomesRead.self, PeopleRead.self, FindPeopleRead.self, DevicesRead.self,
        KnownDevicesRead.self, LastSeenRead.self, ContactsRead.self, SessionRead.self, LeftoversRead.self,
    ]
}
