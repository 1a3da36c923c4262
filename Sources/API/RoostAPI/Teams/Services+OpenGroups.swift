package import RoostChat
internal import RoostCore
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Methods that let a team's admins act as admins of every open group, and record that in the audit log.
extension Services {
    /// Returns the rights with which the caller manages groups.
    package func rights(of request: Request) async throws -> OpenGroupRights {
        try await teamAdmin(calling: request) == nil ? .membership : .manage
    }

    /// Runs the handler of a route that changes a group, with the caller's rights.
    package func managing(_ request: Request, _ handler: (OpenGroupRights) async throws -> Response) async throws
        -> Response
    {
        guard let admin = try await teamAdmin(calling: request) else { return try await handler(.membership) }
        return try await audit.run(request, by: admin) { try await handler(.manage) }
    }

    /// Proposes a session's change of a message again, after its group has refused it for want of a role. Returns nil
    /// unless the sender is an admin of the team.
    func retryAsTeamAdmin(_ change: SendCommand, from address: ClientAddress) async -> CommandResult? {
        guard let admin = try? await teamAdmin(change.sender) else { return nil }
        let result = await node.propose(Command.send(change).with(.manage))
        if case .rejected(let rejection) = result, rejection != .unavailable { return result }
        let kind = change.change.map { "\($0.kind.tag) seq=\($0.target)" } ?? ""
        audit.record(.moderated, of: admin, from: address, what: "\(kind) conversation=\(change.conversation)")
        return result
    }

    private func teamAdmin(calling request: Request) async throws -> AccountRecord? {
        let caller = try request.caller()
        return caller.mayActForTeam ? try await teamAdmin(caller.user) : nil
    }

    /// Returns the user's account if they are an active admin, and there is a team.
    private func teamAdmin(_ user: UserID) async throws -> AccountRecord? {
        guard try await gate.account(user, onlyReading: true)?.role == .admin, try await node.team() != nil else {
            return nil
        }
        return try await node.ask(AccountRead(user)).flatMap { $0.isActiveAdmin ? $0 : nil }
    }
}

extension Caller {
    /// Whether the credential is one that the team's routes accept from an admin.
    var mayActForTeam: Bool {
        switch credential {
        case .own: true
        case .apiKey(let key): (try? key.require(.admin)) != nil
        case .provider: false
        }
    }
}
