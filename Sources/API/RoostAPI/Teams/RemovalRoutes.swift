internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Routes with which an admin or an operator sees what a person would lose by being removed from the team, and removes
/// them.
struct RemovalRoutes: FeaturePart {
    /// How long the response waits for the removal to take away the person's groups, hooks, invites and scheduled
    /// messages.
    private static let patienceMilliseconds: Int = 3_000
    /// The time between two checks of the removal's progress.
    private static let pollMilliseconds: Int = 100

    let services: Services

    func add(to table: RouteTable) {
        let path = "/api/team/people/:user/removal"
        table.get(path, .user, .plain, services.forTeam { request, _ in try await preview(request.user("user")) })
        table.post(path, .user, .plain, services.forTeam { try await remove($0.user("user"), by: $1.account.user, $0) })
        table.get("/admin/users/:id/removal", .admin) { try await preview($0.user("id")) }
        table.post("/admin/users/:id/removal", .admin) { try await remove($0.user("id"), by: nil, $0) }
    }

    /// Counts what the person would lose. The response names no groups, because an admin must not learn which private
    /// groups exist.
    private func preview(_ user: UserID) async throws -> Response {
        let account = try await removable(user)
        let pages = try await holdings(of: user)
        let links = try await signUpLinks(knownTo: account)
        let groups = pages.flatMap(\.groups)
        return .object {
            $0.field("groups", groups.count)
            $0.field("owned", groups.count { $0.role == .owner })
            $0.field("hooks", pages.flatMap(\.hooks).count)
            $0.field("invites", pages.flatMap(\.invites).count)
            $0.field("sign_up_links", links.count)
            $0.field("scheduled", pages.flatMap(\.scheduled).count)
        }
    }

    /// Starts the removal with one log entry. The leader of the account's partition does the rest, even if this node
    /// fails.
    private func remove(_ user: UserID, by admin: UserID?, _ request: Request) async throws -> Response {
        let body = try request.json(mayBeEmpty: true)
        let keepsHooks: Bool = try body.optional("keep_hooks") ?? false
        request.audit.set("keep_hooks=\(keepsHooks)")
        let account = try await removable(user)
        defer { services.gate.forget(user) }
        if account.isActiveAdmin, try await node.team() != nil {
            // While the cluster is being upgraded to a version that has removals, this read is refused. The request
            // then fails before the admin has been demoted or disabled.
            _ = try await node.ask(HoldingsRead(of: user, after: nil), of: 0)
            try await services.depose(user, by: admin, demoting: true, disabling: true)
        }
        try await node.disableSecondAccount(of: account)
        // The links end first, or the person could sign up again at the moment of their removal.
        for link in account.isRemoved ? [] : try await signUpLinks(knownTo: account) {
            let revocation = ChangeInvitesCommand(of: nil, by: ChangeMembersCommand.theOperator, .revoke(link.id))
            if case .rejected(let rejection) = await node.propose(Command(revocation)), rejection != .unknownInvite {
                throw Problem(rejection)
            }
        }
        try await node.apply(
            RemovePersonCommand(TeamRemoval(of: user, by: admin, keepsHooks: keepsHooks), step: .begin))
        await node.revokeSessions(of: user)
        let isDone = await node.within(milliseconds: Self.patienceMilliseconds) {
            await node.touchConversations(of: user)
            return (try? await holdsNothingSoon(user, keepingHooks: keepsHooks)) ?? false
        }
        var response: Response = .object { $0.field("status", isDone ? "removed" : "removing") }
        if !isDone { response.status = .accepted }
        return response
    }

    private func signUpLinks(knownTo account: AccountRecord) async throws -> [Invite] {
        try await node.ask(InvitesRead(of: nil, for: ChangeMembersCommand.theOperator))
            .filter { $0.mayBeKnown(to: account, at: node.wall()) }
    }

    private func removable(_ user: UserID) async throws -> AccountRecord {
        let account = try await node.livingAccount(user)
        guard !account.isHook else { throw Problem.conflict("this is an incoming hook: end it in its group") }
        return account
    }

    private func holdsNothingSoon(_ user: UserID, keepingHooks: Bool) async throws -> Bool {
        let deadline = ContinuousClock.now + .milliseconds(Self.patienceMilliseconds)
        while ContinuousClock.now < deadline {
            if try await holdings(of: user).allSatisfy({ $0.isEmpty(keepingHooks: keepingHooks) }) { return true }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
        return false
    }

    private func holdings(of user: UserID) async throws -> [Holdings] {
        try await concurrently(PartitionSet(count: node.configuration.partitions).all) { [node] partition in
            var pages: [Holdings] = []
            repeat {
                pages.append(try await node.ask(HoldingsRead(of: user, after: pages.last?.next), of: partition))
            } while pages.last?.next != nil
            return pages
        }.flatMap(\.self)
    }
}
