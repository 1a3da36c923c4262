internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostServer

extension Import {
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
        if team.signOnNeedsInvite { change.signOnNeedsInvite = true }
        try await apply([Command(SetUpTeamCommand(name: team.name, link: nil)), Command(change)], "the team")
    }
}
