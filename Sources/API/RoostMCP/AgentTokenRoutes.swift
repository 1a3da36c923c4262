internal import NIOHTTP1
package import RoostAPI
internal import RoostChat
internal import RoostConfig
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let agents = ServerFeature(parts: [AgentTokenRoutes.self, MCPRoute.self], readKeys: readMCPKeys)

    private static func readMCPKeys(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        guard let section = try root.take("mcp")?.section() else { return }
        config.features.offersMCP = try section.take("enabled")?.bool() ?? true
        try section.finish()
    }
}

extension Problem {
    static let mcpOff = Problem(.notFound, "mcp_off", "this server lets no agents in: its operator can set mcp.enabled")
}

/// The secret text of an agent's token. It has the format of an invite link's code, an id and 128 random bits, but with
/// the user's id in place of a conversation's.
struct AgentSecret {
    private static let prefix: String = "agent_"

    let user: UserID
    private let code: InviteCode

    var id: InviteID { code.id }
    var text: String { Self.prefix + code.text }

    init(_ code: InviteCode, for user: UserID) {
        self.user = user
        self.code = code
    }

    init?(_ text: String) {
        guard text.hasPrefix(Self.prefix), let code = InviteCode(text.dropFirst(Self.prefix.count)),
            let owner = code.conversation
        else { return nil }
        user = UserID(owner.uuid)
        self.code = code
    }
}

/// The routes below `/api/me/tokens`, with which a user creates, lists and revokes the tokens of their AI agents. An
/// operator can list and revoke any user's tokens below `/admin`.
struct AgentTokenRoutes: FeaturePart {
    private static let lifetimes: ClosedRange<UInt32> = 1...31_622_400
    private static let defaultLifetime: UInt32 = 90 * 86_400
    private static let maxName: Int = 64

    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/me/tokens", .userOrGuest) { try await create($0.json(), by: $0.caller()) }
        table.get("/api/me/tokens", .userOrGuest) { request in
            guard node.configuration.features.offersMCP else { throw Problem.mcpOff }
            return try await list(of: services.gate.confirm(request.caller()))
        }
        table.delete("/api/me/tokens/:id", .userOrGuest) { try await end($0.id("id"), of: $0.caller().user) }
        // The operator's routes also work while MCP is off, because the tokens become usable again when it is turned
        // on.
        table.get("/admin/users/:id/tokens", .admin) { try await list(of: account(namedIn: $0)) }
        table.delete("/admin/users/:id/tokens/:token", .admin) {
            try await end($0.id("token"), of: account(namedIn: $0).user)
        }
    }

    /// Returns the account that the URL names. The id of a user at an identity provider stands for the account that it
    /// is linked to, because that account holds the tokens.
    private func account(namedIn request: Request) async throws -> AccountRecord {
        guard let account = try await node.account(behind: request.user("id")) else { throw Problem(.unknownUser) }
        return account
    }

    private func list(of account: AccountRecord) async throws -> Response {
        var tokens: [AgentToken] = []
        // Two attempts of one request that run at the same time may both store the same token.
        for token in account.agentTokens(validAt: node.wall()) where !tokens.contains(where: { $0.id == token.id }) {
            if try await services.authenticator.apiKeys.backs(token.origin) { tokens.append(token) }
        }
        return .object { $0.objects("tokens", tokens) { $0.fields(of: $1) } }
    }

    private func end(_ token: InviteID, of user: UserID) async throws -> Response {
        try await node.apply(
            ChangeAccountCommand(user, .removeAgent(token)),
            explaining: [.unknownKey: Problem(.notFound, "unknown_token", "the account has no token with this id")])
        return .object { $0.field("status", "deleted") }
    }

    private func create(_ body: JSONBody, by caller: Caller) async throws -> Response {
        guard node.configuration.features.offersMCP else { throw Problem.mcpOff }
        guard let name = DisplayName.cleaned(try body.required("name")), name.unicodeScalars.count <= Self.maxName
        else {
            throw Problem.invalid("name must have 1 to \(Self.maxName) characters")
        }
        let scope: String = try body.optional("scope") ?? "read"
        guard ["read", "write"].contains(scope) else { throw Problem.invalid("scope must be read or write") }
        let listed: [String]? = try body.optional("conversation_ids")
        guard listed?.isEmpty != true else {
            throw Problem.invalid("conversation_ids must not be empty: leave it out to open all")
        }
        let conversations: [ConversationID]? = try listed.map {
            try ids($0, "conversation_ids", atMost: AgentToken.maxConversations)
        }
        let lifetime = try body.optional("expires_in", in: Self.lifetimes) ?? Self.defaultLifetime
        let codes = try await RepeatableCode(
            for: body, to: ConversationID(caller.user.uuid),
            wanted: ["agent", name, scope, "\(lifetime)"] + (conversations ?? []).map(\.description), at: node)
        let account = try await services.gate.confirm(caller)
        if let earlier = try await token(madeBy: codes, in: account) { return response(earlier.token, earlier.secret) }
        let now = node.wall() / 1_000_000
        // The time is part of the secret, so that a later request with the same id cannot revive a revoked token.
        let secret = AgentSecret(codes.make(salt: now), for: caller.user)
        let stamp = try await stamp(of: secret, madeBy: caller, account, until: now + Int64(lifetime))
        let added = AgentToken(
            id: secret.id, name: name, mayWrite: scope == "write", conversations: conversations, createdAt: now,
            stamp: stamp)
        try await node.apply(
            ChangeAccountCommand(caller.user, .addAgent(added)),
            explaining: [.limitExceeded: .limitExceeded("you may have \(AgentToken.maxOfUser) tokens: end one first")])
        // If another attempt has run at the same time, the token that was stored first is kept.
        if codes.isRepeatable, let first = try await token(madeBy: codes, in: services.gate.confirm(caller)),
            first.token.id != added.id
        {
            try await node.apply(ChangeAccountCommand(caller.user, .removeAgent(added.id)))
            return response(first.token, first.secret)
        }
        return response(added, secret)
    }

    /// Returns the first working token that an attempt of this request has created.
    private func token(madeBy codes: RepeatableCode, in account: AccountRecord) async throws -> (
        token: AgentToken, secret: AgentSecret
    )? {
        for token in account.agentTokens(validAt: node.wall()) {
            guard let code = codes.recover(token.id, salt: token.createdAt),
                try await services.authenticator.apiKeys.backs(token.origin)
            else { continue }
            return (token, AgentSecret(code, for: account.user))
        }
        return nil
    }

    private func response(_ token: AgentToken, _ secret: AgentSecret) -> Response {
        .object {
            $0.fields(of: token)
            $0.field("token", secret.text)
        }
    }

    /// Decides with which credential a new token ends.
    private func stamp(of secret: AgentSecret, madeBy caller: Caller, _ account: AccountRecord, until end: Int64)
        async throws -> TokenStamp
    {
        let generation = account.revocations.generation
        let followsSignOn = !caller.isRenewable && account.validSignOn(at: node.wall()) != nil
        let origin = followsSignOn ? .signOn : caller.token.origin.inherited
        if origin != .signOn {
            let hasOldPassword = !node.configuration.auth.allowsPasswords && !account.passwordHash.isEmpty
            let lacksFactor: Bool = caller.credential == .own ? try await node.lacksFactor(account) : false
            if !caller.isRenewable || caller.credential == .provider || hasOldPassword || lacksFactor {
                return TokenStamp(id: caller.token.id, generation: generation, expires: min(end, caller.token.expires))
            }
        }
        let id = origin == .login ? secret.id.uuid : origin.id(from: await node.makeUUID())
        return TokenStamp(id: id, generation: generation, expires: end)
    }
}

extension JSONText {
    fileprivate mutating func fields(of token: AgentToken) {
        field("id", token.id)
        field("name", token.name)
        field("scope", token.mayWrite ? "write" : "read")
        field("conversation_ids", token.conversations)
        field("created_at", token.createdAt)
        field("expires_at", token.stamp.expires)
    }
}
