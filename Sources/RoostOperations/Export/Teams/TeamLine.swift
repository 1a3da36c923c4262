internal import Foundation
internal import RoostChat
internal import RoostModel
internal import RoostProtocol
internal import RoostServer

/// The team's settings. Earlier versions refuse a file with this line, so they cannot take its guests for members.
struct TeamLine: ExportLine, Equatable {
    struct DefaultGroup: Codable, Equatable {
        var conversationId: String
        /// Newcomers join by this user's right.
        var addedBy: String
    }

    private enum Registration: CaseIterable { case open, closed }

    static let record: String = "team"
    private static let maxName: Int = 64
    private static let maxLogoBytes: Int = 32_768

    var name: String
    var logo: String?
    var registration: String?
    var membersInvite: Bool?
    var defaultGroups: [DefaultGroup]?
    var requireTotp: Bool?

    init(_ team: Team) {
        (name, logo, registration) = (team.name, team.logo, team.isRegistrationOpen ? "open" : "closed")
        (membersInvite, requireTotp) = (team.membersInvite, team.requiresFactor)
        defaultGroups = team.defaultGroups.map {
            DefaultGroup(conversationId: $0.id.description, addedBy: $0.sponsor.description)
        }
    }

    func team() throws -> Team {
        var team = Team.strictest
        team.name = DisplayName.cleaned(name) ?? ""
        try require((1...Self.maxName).contains(team.name.count), "name must have 1 to \(Self.maxName) characters")
        try require(
            logo.map(Self.isLogo) ?? true,
            "logo must be an https URL, or a data URL of a PNG, JPEG, WebP or GIF, of at most \(Self.maxLogoBytes) bytes"
        )
        (team.logo, team.membersInvite, team.requiresFactor) = (logo, membersInvite == true, requireTotp == true)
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

    private static func isLogo(_ text: String) -> Bool {
        guard text.utf8.count <= maxLogoBytes else { return false }
        guard let head = text.prefixMatch(of: #/data:image/(?:png|jpeg|webp|gif);base64,/#) else {
            return text.wholeMatch(of: #/https://[!-~]+/#) != nil
        }
        return Data(base64Encoded: String(text[head.range.upperBound...]))?.isEmpty == false
    }
}
