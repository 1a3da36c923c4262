package import RoostChat
internal import RoostCore
internal import RoostModel

/// Changes the accounts of a partition that is being restored from a backup.
extension LogReplay {
    /// How much earlier an account's `createdAt` may be than the timestamps of log entries that precede its creation,
    /// in microseconds.
    private static let registrationMargin: Int64 = 60_000_000

    /// Adds the accounts that were created after the partition's snapshot, and deletes the accounts that were deleted
    /// after the snapshot. Other changes to an account that the snapshot contains are ignored.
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
        let known = state.account(account.user)
        var commands: [Command] = [Command(account)]
        if known == nil, account.hidesReceipts {
            commands.append(Command(HideReceiptsCommand(account.user, true, in: state.partition)))
        }
        // A backup of version 1.1 does not record whether a finished deletion asked to remove the account's messages.
        // If the account was created after the snapshot, the backup need not contain any of its messages, so they are
        // removed. An imported account has an older `createdAt`, and keeps its messages.
        let isShortLived =
            known == nil && account.isDeleted && account.createdAt > state.lastStamp - Self.registrationMargin
        if known?.isDeleted != true, let cleanup = account.cleanup ?? (isShortLived ? .removeMessages : nil) {
            commands.append(Command(ChangeAccountCommand(account.user, .deleted(cleanup))))
        }
        return commands
    }
}
