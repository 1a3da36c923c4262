internal import Foundation
internal import RoostAPI
internal import RoostChat
internal import RoostModel
internal import RoostProtocol

/// The line of an export file that has the team's settings. Versions of Roost without teams refuse a file with this
/// line, so they cannot mistake the file's guests for full members.
struct TeamLine: ExportLine, Equatable {
    /// A group that every new user joins.
    struct DefaultGroup: Codable, Equatable {
        var conversationId: String
        /// The user whose permission to add members is used when new users join the group.
        var addedBy: String
    }

    private enum Registration: CaseIterable { case open, closed }

    static let record: String = "team"

    var name: String
    var logo: String?
    var registration: String?
    var membersInvite: Bool?
    var defaultGroups: [DefaultGroup]?
    var requireTotp: Bool?
    var signOnNeedsInvite: Bool?
    var membersErase: Bool?

    init(_ team: Team) {
        name = team.name
        logo = team.logo
        registration = team.isRegistrationOpen ? "open" : "closed"
        membersInvite = team.membersInvite
        requireTotp = team.requiresFactor
        if team.signOnNeedsInvite { signOnNeedsInvite = true }
        if team.membersErase { membersErase = true }
        defaultGroups = team.defaultGroups.map {
            DefaultGroup(conversationId: $0.id.description, addedBy: $0.sponsor.description)
        }
    }

    func team() throws -> Team {
        var team = Team.strictest
        team.name = try valid(Team.cleaned(name: name), Team.nameRule)
        try require(logo.map(Team.isLogo) ?? true, Team.logoRule)
        team.logo = logo
        team.membersInvite = membersInvite == true
        team.requiresFactor = requireTotp == true
        team.signOnNeedsInvite = signOnNeedsInvite == true
        team.membersErase = membersErase == true
        team.isRegistrationOpen = try choice(registration ?? "closed", "registration") == Registration.open
        team.defaultGroups = try (defaultGroups ?? []).map {
            try SponsoredGroup(
                uuid($0.conversationId, "default_groups.conversation_id"),
                by: userID($0.addedBy, "default_groups.added_by"))
        }
        try require(team.defaultGroups.count <= Invite.maxGroups, "default_groups is too long")
        try require(
            Set(team.defaultGroups.map(\.id)).count == team.defaultGroups.count, "default_groups has a group twice")
        return team
    }
}
