internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// A user who may use the team's routes, with the current state of their account and of the team.
struct TeamCaller: Sendable {
    let account: AccountRecord
    let team: Team
}

extension Services {
    /// Wraps the handler of a team route, so that only the team's admins can use it and its changes are recorded in the
    /// audit log.
    /// - Parameter isInviting: whether the route manages invites. Members may then use it too, if the team's setting
    ///   `members_invite` is on.
    func forTeam(
        isInviting: Bool = false, _ handler: @escaping @Sendable (Request, TeamCaller) async throws -> Response
    ) -> Handler {
        { [self] request in
            let caller = try request.caller()
            guard let team = try await node.team() else {
                throw Problem(.notFound, "no_team", "this server has no team: its operator can run roost team setup")
            }
            let account = try await gate.confirm(caller)
            return try await audit.run(request, by: account) {
                switch caller.credential {
                case .own: break
                case .apiKey(let key): try key.require(.admin)
                case .provider:
                    throw Problem.forbidden("an identity provider's token cannot do this: sign in to the chat")
                }
                guard isInviting ? team.letsInvite(account) : account.role == .admin else {
                    throw Problem.forbidden("only the team's admins may do this")
                }
                return try await handler(request, TeamCaller(account: account, team: team))
            }
        }
    }
}

extension NodeService {
    /// Checks that each group's sponsor, the user on whose authority newcomers join it, may let people in.
    /// - Throws: 404 for a group that is not open, and to which its sponsor may not add people.
    func require(_ groups: [SponsoredGroup], as field: String) async throws {
        let allowed = try await listings(of: groups).map(\.id)
        guard let refused = groups.first(where: { !allowed.contains($0.id) }) else { return }
        throw Problem(
            .notFound, "unknown_conversation", "\(field): \(refused.id) is no group to which you may add people")
    }
}
