package import RoostCore
internal import RoostModel

/// Takes somebody out of the team.
enum RemovalFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        RemovePersonCommand.self, NameOwnerCommand.self, ReadmitCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [HoldingsRead.self, OwnerlessRead.self, OwnerCandidatesRead.self]
    static let rows: [any TableRow.Type] = [TeamRemoval.self]
    static var reconciliation: ReconciliationStep? { resumeRemovals(after: nil) }

    /// Repeats the removals of this partition's accounts after a restore or a recovery. Another partition may then be
    /// older than the account's own, and still have what a finished removal took away.
    private static func resumeRemovals(after user: UserID?) -> ReconciliationStep {
        .plan { state in
            guard state.accountCount > 0 else { return [] }
            let read = AccountsRead(after: user, limit: UInt32(ReadLimits.accounts))
            return [
                .ask(read, of: state.partition) { page in
                    let commands = page.compactMap(\.security.removal).map {
                        Command(RemovePersonCommand($0, step: .resume))
                    }
                    let isLastPage = page.count < ReadLimits.accounts
                    return [.apply(commands)] + (isLastPage ? [] : [resumeRemovals(after: page.last?.user)])
                }
            ]
        }
    }
}

/// Records how somebody was removed from the team. Their account keeps this record until it is enabled or deleted.
/// While the removal is unfinished, the record is also a row in the account's partition, which tells the leader's
/// `RemovalDuty` to carry it out.
///
/// Disabling alone cannot take away what a person holds, because it is a pause that an admin can undo. The account
/// keeps the record so that a restored or recovered cluster repeats the removal. Enabling the account is refused until
/// the last pass has ended, or that pass could take the default groups away again. A partition without a leader holds
/// up the removal in the partitions after it, but the account is disabled from the first entry on.
package struct TeamRemoval: Sendable, Hashable, WireRecord, BinaryCodable {
    package var user: UserID
    package var keepsHooks: Bool
    /// The admins who asked for the removal. None of them becomes the owner of a private group that the person leaves.
    package var admins: [UserID]
    /// When the removal began, in microseconds since 1970.
    package var startedAt: Int64 = 0
    package var isFinished: Bool = false

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.user, $0.keepsHooks, $0.admins, $0.startedAt, $0.isFinished) },
            Self.init(user:keepsHooks:admins:startedAt:isFinished:))
    }
}

extension TeamRemoval {
    /// - Parameter admin: the admin who asks for the removal, or nil if an operator does.
    package init(of user: UserID, by admin: UserID?, keepsHooks: Bool) {
        self.init(user: user, keepsHooks: keepsHooks, admins: admin.map { [$0] } ?? [])
    }
}

extension TeamRemoval: SortedRow {
    package static let table = CheckedTable(80, "team_removals", key: ["partition", "user"], values: ["removal"])

    package var keyCells: [Cell] { [.id(user)] }
    package var valueCells: [Cell] { [.blob(encoded)] }
    package init(columns row: some StoredColumns) throws { self = try row.decoded(2) }
    package func precedes(_ other: Self) -> Bool { user < other.user }
}

extension PartitionState {
    package var unfinishedRemovals: [TeamRemoval] { resident[TeamRemoval.self].rows }
}

extension AccountRecord {
    package var isRemoved: Bool { security.removal != nil }
}
