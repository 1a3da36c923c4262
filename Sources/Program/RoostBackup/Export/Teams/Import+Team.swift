internal import RoostChat
internal import RoostCore
package import RoostModel

extension Import {
    package static func hasTeam(in client: DataClient) async throws -> Bool { try await client.ask(TeamRead()) != nil }

    /// Makes an open group one of the team's default groups, if there is a team and it has room for another.
    /// - Returns: whether the group is a default group now.
    package static func addDefaultGroup(_ id: ConversationID, by sponsor: UserID, in client: DataClient) async throws
        -> Bool
    {
        guard let groups = try await client.ask(TeamRead())?.defaultGroups else { return false }
        if groups.contains(where: { $0.id == id }) { return true }
        var change = ChangeTeamCommand.nothing
        change.defaultGroups = groups + [SponsoredGroup(id, by: sponsor)]
        return try await client.apply([Command(change)]) == [.done]
    }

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
        if team.membersErase { change.membersErase = true }
        try await apply([Command(SetUpTeamCommand(name: team.name, link: nil)), Command(change)], "the team")
    }
}
