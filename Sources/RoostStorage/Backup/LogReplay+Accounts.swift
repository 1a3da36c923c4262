package import RoostChat
internal import RoostCore
internal import RoostModel

extension LogReplay {
    /// How far an account's `createdAt` may lie before the stamps of earlier entries, in microseconds.
    private static let registrationMargin: Int64 = 60_000_000

    /// Adds the accounts that were created after the partition's snapshot, and deletes those that were deleted after it.
    /// Otherwise an account that the snapshot has stays as it is there.
    package mutating func add(lateAccounts accounts: [AccountRecord]) throws(StoreError) {
        try apply(accounts.flatMap { commands(for: $0) })
    }

    /// Applies the commands that `changes` returns for each account of the partition.
    package mutating func changeAccounts(_ changes: (AccountRecord) -> [Command]) throws(StoreError) {
        var last: UserID?
        repeat {
            let accounts = try database.accounts(partition: state.partition, after: last, limit: 1_000)
            try apply(accounts.flatMap(changes))
            last = accounts.last?.user
        } while last != nil
    }

    private func commands(for account: AccountRecord) -> [Command] {
        let known: AccountRecord? = state.account(account.user)
        var commands: [Command] = [Command(account)]
        if known == nil, account.hidesReceipts {
            commands.append(Command(HideReceiptsCommand(account.user, true, in: state.partition)))
        }
        // A backup of version 1.1 does not say what a finished deletion asked for. If the account is newer than the
        // snapshot, and not an imported one, the backup promises none of its messages, so they are removed.
        let isShortLived =
            known == nil && account.isDeleted && account.createdAt > state.lastStamp - Self.registrationMargin
        if known?.isDeleted != true, let cleanup = account.cleanup ?? (isShortLived ? .removeMessages : nil) {
            commands.append(Command(ChangeAccountCommand(account.user, .deleted(cleanup))))
        }
        return commands
    }
}
