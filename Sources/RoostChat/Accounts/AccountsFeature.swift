enum AccountsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        AccountRead.self, AccountsRead.self, WelcomesRead.self, PeopleRead.self, FindPeopleRead.self, DevicesRead.self,
        KnownDevicesRead.self, LastSeenRead.self, ContactsRead.self, SessionRead.self, LeftoversRead.self,
    ]
}
