package import RoostCore
internal import RoostModel

/// Creates or renames the team for an operator. The command closes registration, and ends all earlier setup links,
/// which are invites that make their user an admin.
package struct SetUpTeamCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var name: String
    /// The new setup link, or nil if an existing account becomes the admin.
    package var link: Invite?

    package init(name: String, link: Invite?) {
        self.name = name
        self.link = link
    }

    package static let tag = CommandTag(110, "setUpTeam")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> { FieldList({ ($0.name, $0.link) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for former in state.invites(to: nil) where former.grant == .admin {
            state.delete(former, to: nil, into: &output)
        }
        if let link { state.write(link, to: nil, into: &output) }
        var team = state.team ?? Team(name: name)
        team.name = name
        team.isRegistrationOpen = false
        state.resident[Team.self].write(team, into: &output)
        state.news.note(.team, at: state.appliedIndex)
        return .done
    }
}

/// Changes the team's settings. A setting whose field is nil stays as it is, so two admins who change different
/// settings do not undo each other's change.
package struct ChangeTeamCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var name: String?
    package var logo: String??
    package var isRegistrationOpen: Bool?
    package var membersInvite: Bool?
    package var defaultGroups: [SponsoredGroup]?
    package var requiresFactor: Bool?
    package var signOnNeedsInvite: Bool?
    package var membersErase: Bool?

    package static let nothing = ChangeTeamCommand()

    package static let tag = CommandTag(111, "changeTeam")
    package var neededVersion: UInt16 { membersErase != nil ? PeerFrameCodec.roost2 : Self.since }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> {
        FieldList({
            (
                $0.name, $0.logo, $0.isRegistrationOpen, Widened($0.membersInvite, $0.membersErase), $0.defaultGroups,
                Widened($0.requiresFactor, $0.signOnNeedsInvite)
            )
        }) {
            Self(
                name: $0, logo: $1, isRegistrationOpen: $2, membersInvite: $3.first, defaultGroups: $4,
                requiresFactor: $5.first, signOnNeedsInvite: $5.second, membersErase: $3.second)
        }
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let team = state.team, defaultGroups?.count ?? 0 <= Invite.maxGroups else { return .rejected(.invalid) }
        let changed = Team(
            name: name ?? team.name, logo: logo ?? team.logo,
            isRegistrationOpen: isRegistrationOpen ?? team.isRegistrationOpen,
            membersInvite: membersInvite ?? team.membersInvite, defaultGroups: defaultGroups ?? team.defaultGroups,
            requiresFactor: requiresFactor ?? team.requiresFactor,
            signOnNeedsInvite: signOnNeedsInvite ?? team.signOnNeedsInvite,
            membersErase: membersErase ?? team.membersErase)
        state.resident[Team.self].write(changed, into: &output)
        state.news.note(.team, at: state.appliedIndex)
        return .done
    }
}
