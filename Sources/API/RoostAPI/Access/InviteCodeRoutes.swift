internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Routes with which anybody who has an invite's code can see where the invite leads, and join its conversations or
/// become the team's admin.
struct InviteCodeRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/invites/:code", .anybody) { request in
            var user: UserID?
            if let token = request.bearerToken { user = try? await services.tokens.verify(token).user }
            return try await services.trying(code: request.code, by: user, from: request.address) {
                try await preview($0, for: user)
            }
        }
        table.post("/api/invites/:code/join", .user) { request in
            let user = try request.caller().user
            return try await services.trying(code: request.code, by: user, from: request.address) {
                try await node.answer(InviteFollower($0, for: user, at: node).follow(), for: user)
            }
        }
        table.post("/api/invites/:code/admin", .user) { try await becomeAdmin($0) }
    }

    private func becomeAdmin(_ request: Request) async throws -> Response {
        let account = try await services.gate.confirm(request.caller())
        defer { services.gate.forget(account.user) }
        return try await services.audit.run(request, by: account) {
            try await services.trying(code: request.code, by: account.user, from: request.address) {
                try await node.makeAdmin(account, by: $0)
            }
            return .object { $0.field("status", "updated") }
        }
    }

    private func preview(_ code: InviteCode, for user: UserID?) async throws -> Response {
        if let conversation = code.conversation {
            let listing = try await node.ask(InviteRead(code.id, to: conversation, for: user))
            try await node.backedInvite(code.id, to: conversation)
            return .secret { $0.field("conversation", listing) }
        }
        let invite = try await SignUpInvite(code.id, for: user, at: node)
        return .secret {
            $0.field("conversation", Listing?.none)
            $0.field("conversations", ifPresent: invite.listings)
            if invite.grant == .guest { $0.field("guest", true) }
            if invite.grant == .admin { $0.field("setup", true) }
        }
    }
}
