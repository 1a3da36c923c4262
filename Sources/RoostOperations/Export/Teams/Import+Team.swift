internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostServer

extension Import {
    /// Refuses a file of which a cluster that is being upgraded could take only a part.
    func requireTeamsIfUsed() async throws {
        let isUsed =
            file.team != nil || file.signUpInvites.contains { $0.grant != nil }
            || file.accounts.values.contains { $0.record.neededVersion >= Team.since }
        guard isUsed, try await !client.isUpgraded(to: Team.since, attempts: 20) else { return }
        throw NodeRunError(
            .unavailable,
            "the cluster has nodes that know no teams, guests or second factors: finish the upgrade; nothing was imported"
        )
    }

    /// A team that exists stays as it is.
    func addTeam() async throws {
        guard let (team, line) = file.team else { return }
        if let present = try await client.ask(TeamRead()) {
            if present != team { note(.present, line: line, "the cluster has a team already, whose settings stay") }
            return
        }
        var change = ChangeTeamCommand.nothing
        (change.logo, change.defaultGroups) = (.some(team.logo), team.defaultGroups)
        (change.isRegistrationOpen, change.membersInvite) = (team.isRegistrationOpen, team.membersInvite)
        change.requiresFactor = team.requiresFactor
        try await apply([Command(SetUpTeamCommand(name: team.name, link: nil)), Command(change)], "the team")
    }
}
