internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let accounts = ServerFeature(
        parts: [
            AccountRoutes.self, PasswordRoutes.self, ServerUserRoutes.self, AdminUserRoutes.self, PeopleListRoute.self,
            LoginRoutes.self, SecondFactorRoutes.self, ResetLinkRoutes.self,
        ], readKeys: AuthKeys.read)
}

/// `/register`, `/login`, and `/auth`, which says whether they work.
struct AccountRoutes: FeaturePart {
    let services: Services
    /// Whether this node has seen that the cluster has an account. Accounts never disappear, so it need not look again.
    let hasSeenAccount = NIOLockedValueBox<Bool>(false)

    /// The body of both calls.
    struct Credentials {
        let username: String
        let password: String
        let role: AccountRole?

        init(_ body: JSONBody) throws(FrameError) {
            (username, password) = try (body.required("username"), body.required("password"))
            role = try body.optional("role")
        }
    }

    func add(to table: RouteTable) {
        table.post("/api/register", .anybody) { try await register($0) }
        table.post("/api/login", .anybody) { try await login($0) }
        table.get("/api/auth", .anybody) { _ in await ways() }
    }

    private func ways() async -> Response {
        // The page must open even if nobody can say.
        let team: Team? = await node.within(milliseconds: 2_500) { try? await node.team() }
        let auth = node.configuration.auth
        let isOpen = auth.isRegistrationOpen(with: team)
        let isSignOnOpen = auth.issuers.contains { $0.login != nil && !auth.needsInvite(from: $0, with: team) }
        let needsSetup = isOpen || isSignOnOpen || team != nil ? false : await lacksAccounts()
        return .object {
            $0.field("passwords", auth.allowsPasswords)
            $0.field("registration", isOpen ? "open" : "closed")
            if isSignOnOpen { $0.field("sign_on_open", true) }
            if needsSetup { $0.field("needs_setup", true) }
            $0.field("list_people", auth.listsPeople || team != nil)
            $0.field("team", team?.nameAndLogo)
            if team?.membersInvite == true { $0.field("members_invite", true) }
            if team?.membersErase == true { $0.field("members_erase", true) }
            $0.field("previews", node.configuration.features.previews.isEnabled)
            // A browser does not tell its scripts why a WebSocket has failed.
            if services.proxyWatch.observations.dropsUpgrade { $0.field("websockets_blocked", true) }
            $0.issuers(of: auth)
        }
    }

    /// Returns whether it is certain that the cluster has no account.
    private func lacksAccounts() async -> Bool {
        guard !hasSeenAccount.withLockedValue({ $0 }) else { return false }
        let partitions = PartitionSet(count: node.configuration.partitions).all
        let found = await node.within(milliseconds: 1_000) {
            await node.gather(from: partitions) { _ in AccountsRead(after: nil, limit: 1) }
        }
        guard found.value.contains(where: { !$0.answer.isEmpty }) else { return found.failure == nil }
        hasSeenAccount.withLockedValue { $0 = true }
        return false
    }

    private func register(_ request: Request) async throws -> Response {
        // Any page can make its visitor's browser send this request to a server that only the visitor can reach.
        let config = node.configuration
        if config.security.allowedOrigins?.contains("*") != true, request.isFromUnlistedPage(by: config) {
            throw Problem.forbidden("pages of this origin may not register users: name it in security.allowed_origins")
        }
        let code = try await requiredCode(in: request)
        try services.limits.admitRegistration(from: request.address)
        let credentials = try Credentials(request.json())
        let user: UserID? = UsernameRules.userID(of: credentials.username)
        let invite: SignUpInvite?
        if let code {
            // Checked first, so that only the invited learn which names are taken.
            invite = try await services.trying(code: code, by: nil, from: request.address) {
                try await SignUpInvite($0.id, for: user, at: node)
            }
        } else {
            invite = try await SignUpInvite.offered(request.offeredInvite, for: user, isRequired: false, at: node)
        }
        let role = credentials.role ?? .user
        let isGuest = invite?.grant == .guest
        if isGuest, role != .user { throw Problem.invalid("role: this link makes a guest, who cannot be an admin") }
        if !isGuest, (try? request.json().optional("guest")) == true {
            throw Problem.invalid("guest: only a link for guests makes one")
        }
        if role != .user {
            guard let token = request.bearerToken else { throw Problem.forbidden("only an admin can create admins") }
            let caller = try await services.tokens.verify(token)
            try await services.authenticator.requireKey(of: caller.token)
            let admin = try await services.gate.confirm(caller)
            try admin.signOn.require(for: caller.token.origin, by: admin.revocations, at: node.wall())
            guard caller.role == .admin else { throw Problem.forbidden("only an admin can create admins") }
            request.logger.notice(
                "audit",
                metadata: [
                    "by": "\(caller.user)", "from": "\(request.address.text)", "method": "POST",
                    "path": "/api/register", "what": "role=\(role.name) username=\(credentials.username)",
                ])
        }
        let account = try await services.accounts.create(
            username: credentials.username, password: credentials.password, role: role, isGuest: isGuest,
            from: request.address, invite: invite)
        services.audit.record(.registered, of: account, from: request.address, what: invite.map { "invite=\($0.id)" })
        var refusal: Problem?
        if let code = request.offeredInvite, code.conversation != nil {
            refusal = await InviteFollower.refusal(ofFollowing: code, as: account, at: node)
        }
        return .object {
            $0.inviteRefusal(refusal)
            $0.field("message", "user \(account.username) is registered")
            $0.field("user_id", account.user.description)
            $0.field("created_at", Timestamps.rfc3339(account.createdAt))
        }
    }

    /// Nil while anybody may register. Any user can invite to a group, so such a code does not open the cluster.
    private func requiredCode(in request: Request) async throws -> String? {
        guard try await !node.configuration.auth.isRegistrationOpen(with: node.team()) else { return nil }
        let code: String? = try? request.json().optional("invite")
        guard let code, node.configuration.auth.allowsPasswords, InviteCode(code)?.conversation == nil else {
            throw Problem(.forbidden, "registration_closed", "registration is closed: ask for an account")
        }
        return code
    }

    private func login(_ request: Request) async throws -> Response {
        let body = try request.json()
        let credentials = try Credentials(body)
        let device = try body.device()
        let user = UsernameRules.userID(of: credentials.username)
        let guesser = Guesser(user: user, address: request.address, token: await formerToken(in: request, of: user))
        guard let account = try await services.accounts.account(with: credentials.password, by: guesser) else {
            // The same for a wrong password, an unknown name and a disabled account.
            throw Problem.unauthorized("username or password is wrong, or the account is disabled")
        }
        let role = credentials.role ?? account.role
        guard role == .user || account.role == .admin else {
            throw Problem.forbidden("the account does not have this role")
        }
        try await services.requireCode(of: account, in: request, afterPassword: true)
        let issued = try await services.tokenAfterPassword(of: account, role: role, origin: .login, device: device)
        services.audit.record(.login, of: account, from: request.address)
        return .json { $0.token(issued, of: account.user) }
    }

    /// The id of an earlier token for this account, if the caller presents one.
    private func formerToken(in request: Request, of user: UserID?) async -> UUID128? {
        guard let token = request.bearerToken, let caller = try? await services.tokens.verify(token, evenExpired: true)
        else { return nil }
        return caller.user == user ? caller.token.id : nil
    }
}

extension JSONText {
    mutating func token(_ issued: TokenAuthority.Issued, of user: UserID) {
        object { $0.fields(of: issued, for: user) }
    }

    mutating func fields(of issued: TokenAuthority.Issued, for user: UserID) {
        field("access_token", issued.token)
        field("token_type", "bearer")
        field("expires_in", issued.expiresIn)
        field("user_id", user.description)
        if issued.mustEnrol { field("totp_required", true) }
    }
}

extension JSONBody {
    /// The device that a new token is restricted to, if any.
    func device() throws -> DeviceID? {
        guard let name: String = try optional("device_id") else { return nil }
        guard let device = DeviceID(ofClient: name) else { throw Problem.wrongDevice }
        return device
    }
}
