internal import RoostCore
internal import RoostModel

/// Repeats the cleanup and the erasure of a deleted account in one partition, after a restore or a recovery. That
/// partition may then be older than the account's own, and so may have missed them.
struct RepeatedDeletion: Sendable {
    let user: UserID
    let cleanup: AccountCleanup
    let partition: PartitionID

    /// The step that repeats every deletion in the leader's log. The newest come first, because they are the likeliest
    /// to be unfinished.
    static var all: ReconciliationStep {
        .plan { state in state.accountCount > 0 ? [all(in: DeletionsRead(after: 0, through: state.appliedIndex))] : [] }
    }

    private static func all(in range: DeletionsRead) -> ReconciliationStep {
        .lookUp { store, partition in
            let found = try store.deletions(for: range, partition: partition)
            let steps: [ReconciliationStep] = found.accounts.compactMap { account in
                account.cleanup.map { everywhere(account.user, $0) }
            }
            return steps + (found.next.map { [all(in: $0)] } ?? [])
        }
    }

    private static func everywhere(_ user: UserID, _ cleanup: AccountCleanup) -> ReconciliationStep {
        .plan { state in
            // If the account is neither cleaned up nor erased, the leader's `CleanupDuty` and `ErasureDuty` go through
            // the partitions anyway.
            if state.cleanups[user] == cleanup, state.account(user)?.username.isEmpty == false { return [] }
            return state.limits.allPartitions.filter { $0 != state.partition }.map {
                Self(user: user, cleanup: cleanup, partition: $0).cleanUp(after: nil)
            }
        }
    }

    private func cleanUp(after place: SyncRequest.Place?) -> ReconciliationStep {
        .ask(LeftoversRead(of: user, cleanup, after: place), of: partition) { found in
            guard let found else { return [erase(after: nil)] }
            return [
                .propose(
                    { found.commands(for: user, using: &$0) }, then: [cleanUp(after: found.place)],
                    otherwise: cleanUp(after: place))
            ]
        }
    }

    private func erase(after place: SyncRequest.Place?) -> ReconciliationStep {
        .ask(SignaturesRead(of: user, after: place), of: partition) { found in
            if let found { return [.apply(found.unsign.map { [Command($0)] } ?? []), erase(after: found.place)] }
            // A partition in which the user could never read anything has nothing of theirs.
            return place == nil ? [] : [.apply([Command(EraseAccountCommand(user, in: partition))])]
        }
    }
}
