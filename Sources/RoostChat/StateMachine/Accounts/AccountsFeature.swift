internal import RoostModel

enum AccountsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ChangeAccountCommand.self, AccountRecord.self, RevokeTokensCommand.self, EraseAccountCommand.self,
        UnsignCommand.self, SetRoleCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        AccountRead.self, AccountsRead.self, WelcomesRead.self, PeopleRead.self, FindPeopleRead.self, ContactsRead.self,
        LeftoversRead.self, SignaturesRead.self, LastKnownPeopleRead.self, LastKnownAccountRead.self,
        FindAccountsRead.self, DeletionsRead.self, ListPeopleRead.self,
    ]
    static let tables: [CheckedTable] = [.accounts, .names]
    static var reconciliation: ReconciliationStep? { RepeatedDeletion.all }

    /// The deletion has removed profile and password. The username stays taken, because the id follows from it.
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        guard var record = state.account(user), !record.username.isEmpty else { return }
        record.username = ""
        // An account that was deleted by the former rules has no revision.
        if record.profile.revision > 0 { record.profile.revision += 1 }
        // It forgets the names of removed devices.
        record.revocations.revokeAll()
        state.write(record, into: &output)
    }
}
