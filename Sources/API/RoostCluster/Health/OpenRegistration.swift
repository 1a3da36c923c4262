internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostNode

extension ClusterConfig {
    /// Whether anybody who can reach a node may create an account, unless a team's settings forbid that.
    var admitsAnybody: Bool { auth.isRegistrationOpen && auth.allowsPasswords && !auth.registrationNeedsTeam }
}

extension NodeService {
    /// Returns a warning if strangers can sign up and there is no team to decide who gets in. Returns no warning while
    /// it is unknown whether there is a team.
    func registrationFindings(in picture: ClusterPicture) async -> [Health.Finding] {
        guard configuration.admitsAnybody, picture.isReachable else { return [] }
        guard picture.isFounded, !picture.leaderless.contains(0) else { return [] }
        let hasTeam: Bool? = try? await ask(TeamRead(mayBeStale: true)) != nil
        guard hasTeam == false else { return [] }
        return [
            Health.Finding(
                .openRegistration, "Anybody who can reach this cluster can sign up",
                means: "Registration is open, there is no team, and the nodes serve other machines.",
                first: "Set up a team, whose admins decide who gets in, or set auth.registration to \"closed\".",
                run: "roost team setup --name NAME")
        ]
    }
}
