internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/blocks`: whose messages a user does not want to see.
struct BlockRoutes {
    let node: any NodeService

    func add(to table: RouteTable) {
        table.get("/api/blocks") { _, context in try await list(context.caller()) }
        table.put("/api/blocks/:user") { _, context in try await set(context.user("user"), true, context.caller()) }
        table.delete("/api/blocks/:user") { _, context in try await set(context.user("user"), false, context.caller()) }
    }

    private func list(_ caller: Caller) async throws -> Response {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        let people = try await node.people(account.blocked)
        return .json { $0.value(account.blocked.compactMap { people[$0] }) }
    }

    /// Changes the account first, which stops first messages and group invitations. Safe to retry after a failure.
    private func set(_ other: UserID, _ isBlocked: Bool, _ caller: Caller) async throws -> Response {
        guard other != caller.user else { throw Problem.invalid("nobody can block themselves") }
        if isBlocked, try await node.people([other]).isEmpty { throw Problem(.unknownUser) }
        try await node.apply(ChangeAccountCommand(caller.user, isBlocked ? .block(other) : .unblock(other)))
        try await node.apply(SetBlockedCommand(other, by: caller.user, isBlocked))
        return .object { $0.field("status", isBlocked ? "blocked" : "unblocked") }
    }
}
