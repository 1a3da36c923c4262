package import RoostCore
internal import RoostModel

/// Lets admins run a cluster from the chat.
///
/// The team exists only after `roost team setup`, so the admins of a product that embeds Roost gain no power. Admins
/// are no operators, and act as themselves. An invite or a default group keeps its *sponsor*, whose rights are checked
/// at each use, so disabling or demoting somebody need not find their invites. A route is closed to guests unless it is
/// declared `.userOrGuest`.
///
/// Two admins can step down at once, in different partitions. Each request looks again afterwards, and undoes its
/// change if no admin is left. If its node dies just then, an operator has to name an admin.
enum TeamsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [SetUpTeamCommand.self, ChangeTeamCommand.self]
    static let reads: [any DeclaredRead.Type] = [
        TeamRead.self, SponsoredGroupRead.self, ManagersRead.self, FellowMembersRead.self,
    ]
    static let rows: [any TableRow.Type] = [Team.self]
}

/// The settings of the cluster's only team. They are stored in partition 0.
package struct Team: Sendable, Equatable, WireRecord, BinaryCodable {
    package var name: String
    package var logo: String?
    package var isRegistrationOpen: Bool = false
    package var membersInvite: Bool = false
    package var defaultGroups: [SponsoredGroup] = []
    package var requiresFactor: Bool = false
    /// Whether the user of an identity provider needs an invite link to get an account.
    package var signOnNeedsInvite: Bool = false
    /// Whether somebody who deletes their account may remove all their messages with it.
    package var membersErase: Bool = false

    package static var fields: some WireFields<Self> {
        FieldList({
            (
                $0.name, $0.logo, $0.isRegistrationOpen, WidenedFlag($0.membersInvite, $0.membersErase, unless: false),
                $0.defaultGroups,
                WidenedFlag($0.requiresFactor, $0.signOnNeedsInvite, unless: false)
            )
        }) {
            Self(
                name: $0, logo: $1, isRegistrationOpen: $2, membersInvite: $3.first, defaultGroups: $4,
                requiresFactor: $5.first, signOnNeedsInvite: $5.second == true, membersErase: $3.second == true)
        }
    }

    package func letsInvite(_ account: AccountRecord) -> Bool {
        !account.disabled && !account.isGuest && (account.role == .admin || membersInvite)
    }
}

extension Team: SortedRow {
    package static let table = CheckedTable(76, "teams", key: ["partition"], values: ["team"])

    package var keyCells: [Cell] { [] }
    package var valueCells: [Cell] { [.blob(encoded)] }
    package init(columns row: some StoredColumns) throws { self = try row.decoded(1) }
    package func precedes(_ other: Self) -> Bool { false }

    /// The settings that replace stored ones which are damaged beyond repair. They allow as little as possible.
    package static let strictest = Team(name: "Roost", requiresFactor: true, signOnNeedsInvite: true)
}

extension PartitionState {
    package var team: Team? { resident[Team.self].rows.first }
}

/// Returns the team's settings, or nil if no team has been set up.
package struct TeamRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// Whether any replica may serve the read, so that people can sign in while partition 0 has no leader.
    package var mayBeStale: Bool

    package init(mayBeStale: Bool = false) { self.mayBeStale = mayBeStale }

    static var tag: UInt8 { 60 }
    static var isExport: Bool { true }
    var home: HomePartition { .first }
    func audience(in state: PartitionState) -> ReadAudience { mayBeStale ? .anyReplica : .provenLeader }
    package static var fields: some WireFields<Self> { FieldList({ $0.mayBeStale }, Self.init(mayBeStale:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<Team?> {
        // A replica without signing keys is still empty, so it must not say that there is no team.
        mayBeStale && replica.state.signingKeys.isEmpty ? .refuse(.unavailable) : .answer(replica.state.team)
    }
}
