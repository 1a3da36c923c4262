internal import RoostModel

/// Lists the commands, reads and tables of accounts.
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

    /// Erases the username of a deleted account, whose profile and password the deletion has already removed. The
    /// username stays taken, because the account's id is derived from it.
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        guard var record = state.account(user), !record.username.isEmpty else { return }
        record.username = ""
        // An account that was deleted under the rules of an earlier protocol version has no profile revision, and does
        // not get one.
        if record.profile.revision > 0 { record.profile.revision += 1 }
        // Revoking all tokens also drops the stored names of removed devices.
        record.revocations.revokeAll()
        state.write(record, into: &output)
    }
}
