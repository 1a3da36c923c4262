internal import Logging
internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The routes behind the "Sign in with…" buttons (single sign-on) of the chat and of the dashboard.
struct LoginRoutes: FeaturePart {
    /// How long a sign-on lasts by default. Somebody whom the provider has disabled keeps their access for that long.
    private static let signOnSeconds: Int = 86_400

    let services: Services

    private var chat: ProviderLogin { ProviderLogin(page: .chat, services: services) }
    private var dashboard: ProviderLogin { ProviderLogin(page: .dashboard, services: services) }

    func add(to table: RouteTable) {
        table.post("/api/login/begin", .anybody) { try await chat.begin($0) }
        table.post("/api/login/finish", .anybody) { try await signInUser($0) }
        table.get("/admin/auth", .visitor) { _ in .object { $0.issuers(of: node.configuration.auth) } }
        table.post("/admin/login/begin", .visitor) { try await dashboard.begin($0) }
        table.post("/admin/login/finish", .visitor) { try await signInOperator($0) }
    }

    private func signInUser(_ request: Request) async throws -> Response {
        let device = try request.json().device()
        let outcome = try await chat.finish(request)
        var identity = outcome.identity
        let user = identity.caller.user
        var account = try await node.account(behind: user)
        // Providers keep an e-mail address in the case in which somebody typed it, so the account is also looked up in
        // lower case.
        if account == nil, identity.subject != nil, let lower = UsernameRules.userID(of: identity.username.lowercased())
        {
            account = try await node.account(behind: lower)
            if account != nil { identity.username = identity.username.lowercased() }
        }
        if let code: String = try request.json().optional("reset_code") {
            try await services.claimPlaceholder(by: code, for: identity, having: account, from: request.address)
            if account == nil { account = try await node.account(behind: user) }
        }
        let isNewcomer = account == nil
        if isNewcomer {
            try await node.createAccount(for: identity, of: outcome.issuer, offering: request.offeredInvite)
            account = try await node.ask(AccountRead(user))
        }
        guard let account, !account.disabled else {
            throw Problem(.forbidden, "account_disabled", "the account \(identity.username) is disabled or deleted")
        }
        try await node.requireOwner(identity, of: account.user, account.signOn)
        try await node.follow(identity, in: account)
        let usualLifetime = min(Self.signOnSeconds, node.configuration.security.tokenLifetimeSeconds)
        let issued = try await services.tokens.issue(
            to: account, role: .user, origin: .login, device: device, isRenewable: false,
            lifetimeSeconds: outcome.issuer.login?.lifetimeSeconds ?? usualLifetime)
        if await node.isUpgraded() {
            try await node.apply(ChangeAccountCommand(account.user, .addSignOn(issued.stamp)))
            services.gate.forget(account.user)
        }
        services.audit.record(.login, of: account, from: request.address, what: "issuer=\(outcome.issuer.name)")
        var refusal: Problem?
        if let code = request.offeredInvite, !isNewcomer || code.conversation != nil {
            refusal = await InviteFollower.refusal(ofFollowing: code, as: account, at: node)
        }
        return .object {
            $0.fields(of: issued, for: account.user)
            $0.field("username", account.username)
            $0.inviteRefusal(refusal)
        }
    }

    private func signInOperator(_ request: Request) async throws -> Response {
        let outcome = try await dashboard.finish(request)
        let name = outcome.identity.username
        let token = OperatorToken(name, holding: outcome.token, of: outcome.issuer, now: node.wall() / 1_000_000)
        guard let token else {
            AuditLog.record(request, by: name, .forbidden, level: .warning)
            let sub = outcome.token.texts(of: "sub").first ?? ""
            let hint = ". You have too many groups for the provider to list them: name operators by roles"
            throw Problem(
                .forbidden, "not_operator",
                "you are not an operator: login.operators of the issuer \(outcome.issuer.name) lists none of your "
                    + "claims, such as the sub \"\(sub)\"" + (outcome.token.hasTooManyGroups ? hint : ""))
        }
        let sealed = try await node.seal(token, for: .operatorToken)
        AuditLog.record(request, by: name, .ok, level: .notice)
        return .object {
            $0.field("access_token", sealed)
            $0.field("token_type", "bearer")
            $0.field("expires_in", Int(OperatorToken.lifetime))
            $0.field("username", name)
        }
    }
}

extension JSONText {
    /// Writes the public details of the configured identity providers.
    mutating func issuers(of auth: AuthConfig) {
        objects("issuers", auth.issuers) { json, issuer in
            json.field("name", issuer.name)
            json.field("issuer", issuer.issuer)
            if let login = issuer.login { json.object("login") { $0.field("label", login.label) } }
        }
    }
}
