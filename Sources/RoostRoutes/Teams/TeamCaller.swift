internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// Somebody who may use the team's routes, as their account is now.
struct TeamCaller: Sendable {
    let account: AccountRecord
    let team: Team
}

extension Services {
    /// Guards one of the team's routes, and audits it.
    /// - Parameter isInviting: whether `members_invite` opens the route to members.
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
    /// - Throws: 404 for a group that is neither open nor one to which its sponsor may add people.
    func require(_ groups: [SponsoredGroup], as field: String) async throws {
        let allowed = try await listings(of: groups).map(\.id)
        guard let refused = groups.first(where: { !allowed.contains($0.id) }) else { return }
        throw Problem(
            .notFound, "unknown_conversation", "\(field): \(refused.id) is no group to which you may add people")
    }
}
