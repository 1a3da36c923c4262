internal import RoostChat
internal import RoostCore
internal import RoostModel

extension Import {
    /// Imports the team's settings, if the file has them. If the cluster already has a team, its settings stay as they
    /// are.
    func addTeam() async throws {
        guard let (team, line) = file.team else { return }
        if let present = try await client.ask(TeamRead()) {
            if present != team { note(.present, line: line, "the cluster has a team already, whose settings stay") }
            return
        }
        var change = ChangeTeamCommand.nothing
        change.logo = .some(team.logo)
        change.defaultGroups = team.defaultGroups
        change.isRegistrationOpen = team.isRegistrationOpen
        change.membersInvite = team.membersInvite
        change.requiresFactor = team.requiresFactor
        if team.signOnNeedsInvite { change.signOnNeedsInvite = true }
        try await apply([Command(SetUpTeamCommand(name: team.name, link: nil)), Command(change)], "the team")
    }
}
