internal import NIOHTTP1
internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
package import RoostServer

extension ServerFeature {
    package static let access = ServerFeature(parts: [InviteRoutes.self, AccessRoutes.self])
}

/// Invite links: to a conversation, by its owner and admins, and to sign up, by operators.
struct InviteRoutes: FeaturePart {
    /// Up to a year.
    private static let lifetimes: ClosedRange<UInt32> = 1...31_622_400
    private static let uses: ClosedRange<UInt32> = 1...1_000_000

    let services: Services

    func add(to table: RouteTable) {
        let (path, admin) = ("/api/conversations/:id/invites", ChangeMembersCommand.theOperator)
        table.post(path, .user) { try await create($0, to: $0.id("id"), by: $0.caller().user) }
        table.get(path, .user) { try await list(to: $0.id("id"), for: $0.caller().user) }
        table.delete(path + "/:invite", .user) { try await revoke($0, to: $0.id("id"), by: $0.caller().user) }
        table.post("/admin/invites", .admin) { try await create($0, to: nil, by: admin) }
        table.get("/admin/invites", .admin) { _ in try await list(to: nil, for: admin) }
        table.delete("/admin/invites/:invite", .admin) { try await revoke($0, to: nil, by: admin) }
        table.get("/api/invites/:code", .anybody) { try await preview($0) }
        table.post("/api/invites/:code/join", .user) { try await join($0, $0.caller().user) }
    }

    private func create(_ request: Request, to conversation: ConversationID?, by user: UserID) async throws -> Response
    {
        let body = try request.json(mayBeEmpty: true)
        // A typo would silently make a link that never ends.
        try body.refuseFields(except: ["expires_in", "max_uses"] + (conversation == nil ? ["conversation_ids"] : []))
        let (code, now) = (InviteCode(to: conversation), node.wall())
        let lifetime = try body.optional("expires_in", in: Self.lifetimes)
        var invite = Invite(
            id: code.id, creator: user, createdAt: now, expiresAt: lifetime.map { now + Int64($0) * 1_000_000 },
            maxUses: try body.optional("max_uses", in: Self.uses))
        invite.groups = try await groups(body.optional("conversation_ids") ?? [])
        let listed: String = invite.groups.map(\.description).joined(separator: ",")
        request.audit.set("invite=\(invite.id)" + (listed.isEmpty ? "" : " conversations=\(listed)"))
        try await node.apply(
            ChangeInvitesCommand(of: conversation, by: user, .create(invite)),
            explaining: [
                .limitExceeded: .limitExceeded(
                    "a group may have \(Invite.maxOfConversation) invites, and the cluster \(Invite.maxSignUps) to sign up: revoke one first"
                )
            ])
        var response = Response.object {
            $0.fields(of: invite, to: conversation)
            $0.field("code", code.text)
        }
        response.headers.add(name: "cache-control", value: "no-store")
        return response
    }

    /// - Throws: 400 or 404 naming a conversation that nobody can join, 503.
    private func groups(_ written: [String]) async throws -> [ConversationID] {
        let groups: [ConversationID] = try ids(written, "conversation_ids", atMost: Invite.maxGroups)
        if let direct = groups.first(where: \.isDerived) {
            throw Problem.invalid("conversation_ids may name only groups and channels, and \(direct) is neither")
        }
        let found: [ConversationSnapshot?] = try await concurrently(groups) { [node] in
            try await node.ask(ConversationRead($0, for: nil))
        }
        for (id, group) in zip(groups, found) where group?.memberCount ?? 0 == 0 {
            let why: String = group == nil ? "there is no conversation \(id)" : "everybody has left \(id)"
            throw Problem(.notFound, "unknown_conversation", "conversation_ids: \(why)")
        }
        return groups
    }

    private func list(to conversation: ConversationID?, for user: UserID) async throws -> Response {
        let invites = try await node.ask(InvitesRead(of: conversation, for: user))
        return Response.object { $0.objects("invites", invites) { $0.fields(of: $1, to: conversation) } }
            .withCredential()
    }

    private func revoke(_ request: Request, to conversation: ConversationID?, by user: UserID) async throws -> Response
    {
        try await node.apply(ChangeInvitesCommand(of: conversation, by: user, .revoke(request.id("invite"))))
        return .object { $0.field("status", "revoked") }
    }

    private func preview(_ request: Request) async throws -> Response {
        var user: UserID?
        if let token = request.bearerToken { user = try? await services.tokens.verify(token).user }
        let listing = try await services.trying(code: request.code, by: user, from: request.address) {
            try await node.ask(InviteRead($0.id, to: $0.conversation, for: user))
        }
        var response = Response.object { $0.field("conversation", listing) }
        response.headers.add(name: "cache-control", value: "no-store")
        return response
    }

    private func join(_ request: Request, _ user: UserID) async throws -> Response {
        try await services.trying(code: request.code, by: user, from: request.address) { code in
            guard let conversation = code.conversation else { throw Problem(.unknownInvite) }
            return try await node.join(JoinCommand(conversation, as: user, by: code.id))
        }
    }
}

extension JSONText {
    fileprivate mutating func fields(of invite: Invite, to conversation: ConversationID?) {
        field("id", invite.id)
        field("created_at", microseconds: invite.createdAt)
        field("expires_at", microseconds: invite.expiresAt)
        field("max_uses", invite.maxUses)
        field("uses", invite.uses)
        if conversation == nil { field("conversation_ids", invite.groups) }
    }
}
