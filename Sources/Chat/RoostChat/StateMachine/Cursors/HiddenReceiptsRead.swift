package import RoostCore
internal import RoostModel

/// Returns a page of the users who hide their read receipts, according to the partition that is asked. It lists only
/// users whose accounts are in the partition `accountsIn`, sorted by id.
package struct HiddenReceiptsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var accountsIn: PartitionID
    package var after: UserID?

    package init(accountsIn: PartitionID, after: UserID?) {
        self.accountsIn = accountsIn
        self.after = after
    }

    static var tag: UInt8 { 84 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.accountsIn, $0.after) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserID]> { .answer(users(in: replica.state)) }

    private func users(in state: PartitionState) -> [UserID] {
        let rows = state.resident[ReceiptsHidden.self].rows
        let first = after.map { user in rows.lowerBound { $0.user <= user } } ?? 0
        var users: [UserID] = []
        for row in rows[first...] where PartitionID(of: row.user.uuid, count: state.limits.partitions) == accountsIn {
            users.append(row.user)
            if users.count == ReadLimits.accounts { break }
        }
        return users
    }
}

/// The steps that follow a restore or a recovery. Every partition has a copy of who hides their read receipts, and
/// these steps make the copies agree with the partition that has the users' accounts.
extension HiddenReceiptsRead {
    static var reconciliation: ReconciliationStep {
        .plan { state in
            guard state.accountCount > 0 else { return [] }
            let read = Self(accountsIn: state.partition, after: nil)
            return state.limits.allPartitions.filter { $0 != state.partition }.map { read.compare(with: $0) }
        }
    }

    /// Compares a page of users. A page that needed corrections is compared again later, because a correction may have
    /// crossed a user's own change.
    /// - Parameter isRecheck: whether this is such a repetition, which does not continue with the following pages.
    private func compare(with partition: PartitionID, isRecheck: Bool = false) -> ReconciliationStep {
        .ask(self, of: partition) { theirs in
            [.plan { correct(theirs, in: partition, by: users(in: $0), isRecheck: isRecheck) }]
        }
    }

    private func correct(_ theirs: [UserID], in partition: PartitionID, by own: [UserID], isRecheck: Bool)
        -> [ReconciliationStep]
    {
        // Nothing is known about the users beyond the end of a full page.
        let end: UserID? = [theirs, own].filter { $0.count == ReadLimits.accounts }.compactMap(\.last).min()
        let hidden = Set(own)
        let commands: [Command] = hidden.symmetricDifference(theirs).filter { $0 <= end ?? $0 }.sorted().map {
            Command(HideReceiptsCommand($0, hidden.contains($0), in: partition))
        }
        var steps: [ReconciliationStep] = []
        if !commands.isEmpty { steps = [.apply(commands), .later(compare(with: partition, isRecheck: true))] }
        if let end, !isRecheck { steps.append(Self(accountsIn: accountsIn, after: end).compare(with: partition)) }
        return steps
    }
}
