internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/settings`: the caller's privacy settings.
struct SettingsRoutes {
    let node: any NodeService

    func add(to table: RouteTable) {
        table.get("/api/settings") { _, context in try await get(context.caller()) }
        table.put("/api/settings") { request, context in try await change(request, context.caller()) }
        table.post("/api/settings") { request, context in try await change(request, context.caller()) }
    }

    private func get(_ caller: Caller) async throws -> Response {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        return .object {
            $0.field("hide_last_seen", account.hidesLastSeen)
            $0.field("reachable_by", "\(account.reachability)")
        }
    }

    private func change(_ request: Request, _ caller: Caller) async throws -> Response {
        let body = try request.json()
        var changes: [AccountChange] = []
        if let hides: Bool = try body.optional("hide_last_seen") { changes.append(.hidesLastSeen(hides)) }
        if let who: Reachability = try body.optional("reachable_by") { changes.append(.reachability(who)) }
        guard !changes.isEmpty else { throw Problem.invalid("give hide_last_seen, reachable_by or both") }
        for change in changes { try await node.apply(ChangeAccountCommand(caller.user, change)) }
        return try await get(caller)
    }
}
