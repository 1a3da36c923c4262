internal import NIOConcurrencyHelpers
internal import NIOHTTP1
package import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let incomingHooks = ServerFeature(
        parts: [IncomingHookRoutes.self, HookPostRoute.self], imports: { $0.as(IncomingHook.self) != nil })
}

/// The routes that manage incoming hooks, which are secret URLs through which programs post to a group. A group's owner
/// and admins can create, list and end its hooks. An operator can list and end all hooks.
struct IncomingHookRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        let path = "/conversations/:id/incoming-hooks"
        let admin = ChangeMembersCommand.theOperator
        table.post("/api" + path, .user) { request in
            try await services.managing(request) {
                try await create(in: request.id("id"), by: request.caller().user, with: $0, request)
            }
        }
        table.get("/api" + path, .user) {
            try await list(
                node.ask(IncomingHooksRead(of: $0.id("id"), for: $0.caller().user).with(services.rights(of: $0))))
        }
        table.delete("/api\(path)/:hook", .user) { request in
            try await services.managing(request) { try await end(request, by: request.caller().user, with: $0) }
        }
        table.get("/admin/incoming-hooks", .admin) { _ in
            try await list(Array(node.askAll { _ in IncomingHooksRead(of: nil, for: admin) }.joined()))
        }
        table.delete("/admin\(path)/:hook", .admin) { try await end($0, by: admin) }
    }

    private func create(
        in conversation: ConversationID, by user: UserID, with rights: OpenGroupRights, _ request: Request
    ) async throws -> Response {
        let body = try request.json()
        let name: String = try DisplayName.required(DisplayName.cleaned(body.required("name")))
        let codes = try await RepeatableCode(
            for: body, to: conversation, wanted: ["hook", user.description, name], at: node)
        let hooks = try await node.ask(IncomingHooksRead(of: conversation, for: user).with(rights))
        let creator = try await node.people([user])[user]
        func response(_ hook: IncomingHook, _ code: InviteCode) -> Response {
            .object {
                $0.fields(of: hook, named: name, by: creator)
                $0.field("url", "\(base(of: request))/hooks/\(code.text)")
            }
        }
        for hook in hooks {
            if let code = codes.recover(hook.id) { return response(hook, code) }
        }
        // The limit is checked first, so that a refused request does not leave the hook's bot account behind.
        guard hooks.count < IncomingHook.maxOfConversation else {
            throw Problem.limitExceeded("a group may have \(IncomingHook.maxOfConversation) hooks: end one first")
        }
        try services.limits.admitRegistration(from: request.address)
        let code = codes.make()
        let bot = IncomingHook.bot(of: code.id)
        let hook = IncomingHook(in: conversation, id: code.id, user: bot, creator: user, createdAt: node.wall())
        let created = try await node.createAccount(
            AccountRecord(
                user: bot, username: IncomingHook.username(of: code.id), passwordHash: "", role: .user,
                reachability: .nobody, profile: UserProfile(name: name, isBot: true), createdAt: hook.createdAt),
            isGuest: false)
        // An earlier attempt may have created the bot. If that is disabled, its URL was revoked and must stay so.
        if created == nil, try await node.ask(AccountRead(bot))?.disabled == true {
            throw Problem(.conflict, "id_reused", "the hook of this request_id has been revoked: choose a new one")
        }
        try await node.apply(Command(hook).with(rights))
        return response(hook, code)
    }

    /// Returns the base of a hook's URL. That is the node's configured `client_url`, or else the URL at which this
    /// request has reached the node.
    private func base(of request: Request) -> String {
        if let url = node.configuration.node(node.nodeID)?.clientURL {
            return url.hasSuffix("/") ? String(url.dropLast()) : url
        }
        let headers = request.head.headers
        let isSecure =
            node.configuration.security.clientCertificate != nil || headers.first(name: "x-forwarded-proto") == "https"
        return (isSecure ? "https://" : "http://") + (headers.first(name: "host") ?? "localhost")
    }

    private func list(_ hooks: [IncomingHook]) async throws -> Response {
        let people: [UserID: Person] = try await node.people(hooks.map(\.user) + Set(hooks.map(\.creator)))
        // A hook stops posting when its creator's account is deleted. Its row is removed here, to make room for others.
        let orphans = hooks.filter { people[$0.creator]?.isDeleted == true }
        for hook in orphans {
            await node.disableAccount(ofRevoked: hook.id)
            let end = EndHookCommand(hook.id, in: hook.conversation, by: ChangeMembersCommand.theOperator)
            _ = await node.propose(Command(end))
        }
        return .object {
            $0.objects("hooks", hooks.filter { !orphans.contains($0) }.sorted { $0.createdAt < $1.createdAt }) {
                $0.fields(of: $1, named: people[$1.user]?.name, by: people[$1.creator])
            }
        }
    }

    private func end(_ request: Request, by user: UserID, with rights: OpenGroupRights = .membership) async throws
        -> Response
    {
        let id: InviteID = try request.id("hook")
        let conversation: ConversationID = try request.id("id")
        // The hook's bot account is disabled first, because ending the hook makes the members' sessions look up that
        // account.
        if (try? await node.ask(IncomingHooksRead(of: conversation, for: user).with(rights)))?.contains(where: {
            $0.id == id
        })
            == true
        {
            await node.disableAccount(ofRevoked: id)
        }
        try await node.apply(
            Command(EndHookCommand(id, in: conversation, by: user)).with(rights),
            explaining: [.unknownKey: Problem(.notFound, "unknown_hook", "this conversation has no such hook")])
        return .object { $0.field("status", "deleted") }
    }
}

extension JSONText {
    fileprivate mutating func fields(of hook: IncomingHook, named name: String?, by creator: Person?) {
        field("id", hook.id)
        field("name", name)
        field("user_id", hook.user)
        field("conversation_id", hook.conversation)
        field("creator_id", hook.creator)
        field("creator_name", creator.flatMap { $0.isDeleted ? nil : $0.name ?? $0.username })
        field("created_at", microseconds: hook.createdAt)
    }
}
