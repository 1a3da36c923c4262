internal import Logging
internal import NIOHTTP1
internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/register`, `/login`, and `/auth`, which says whether they work.
struct AccountRoutes {
    let node: any NodeService
    let tokens: TokenAuthority
    let passwords: PasswordHasher
    let limits: CallLimits
    let accounts: AccountGate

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

    /// These need no token: they are sealed before the rest.
    func add(to table: RouteTable) {
        table.post("/api/register") { request, context in try await register(request, context) }
        table.post("/api/login") { request, context in try await login(request, context) }
        table.get("/api/auth") { _, _ in ways() }
        // Anybody can call these, so the body is limited to what a long name and password need.
        table.seal(behind: [MemoryMiddleware(node: node, maxBytes: min(8_192, node.configuration.limits.maxHTTPBody))])
    }

    private func ways() -> Response {
        let auth = node.configuration.auth
        return .object {
            $0.field("passwords", auth.allowsPasswords)
            $0.field("registration", auth.isRegistrationOpen ? "open" : "closed")
            $0.objects("issuers", auth.issuers) { json, issuer in
                json.field("name", issuer.name)
                json.field("issuer", issuer.issuer)
            }
        }
    }

    private func register(
        _ request: Request, _ context: APIContext
    ) async throws -> Response {
        guard node.configuration.auth.isRegistrationOpen else {
            throw Problem(.forbidden, "registration_closed", "registration is closed: ask for an account")
        }
        try limits.admitRegistration(from: context.address)
        let credentials = try Credentials(request.json())
        let role = credentials.role ?? .user
        if role != .user {
            guard let token = request.bearerToken else { throw Problem.forbidden("only an admin can create admins") }
            let caller = try await tokens.verify(token)
            try await accounts.confirm(caller)
            guard caller.role == .admin else { throw Problem.forbidden("only an admin can create admins") }
            context.logger.notice(
                "audit",
                metadata: [
                    "by": "\(caller.user)", "from": "\(context.address.text)", "method": "POST",
                    "path": "/api/register", "what": "role=\(role.name) username=\(credentials.username)",
                ])
        }
        let account = try await Accounts(node: node, passwords: passwords)
            .create(
                username: credentials.username, password: credentials.password, role: role, from: context.address)
        return .object {
            $0.field("message", "user \(account.username) is registered")
            $0.field("user_id", account.user.description)
            $0.field("created_at", Timestamps.rfc3339(account.createdAt))
        }
    }

    private func login(_ request: Request, _ context: APIContext) async throws -> Response {
        let body = try request.json()
        let credentials = try Credentials(body)
        let device = try body.device()
        let user = UsernameRules.userID(of: credentials.username)
        let guesser = Guesser(
            user: user, address: context.address, token: await formerToken(in: request, of: user))
        let check = PasswordCheck(node: node, passwords: passwords, limits: limits)
        guard let account = try await check.account(with: credentials.password, by: guesser) else { throw Self.refused }
        let role = credentials.role ?? account.role
        guard role == .user || account.role == .admin else {
            throw Problem.forbidden("the account does not have this role")
        }
        let issued = try await tokens.issue(to: account, role: role, device: device)
        return .json { $0.token(issued, of: account.user) }
    }

    /// The id of an earlier token for this account, if the caller presents one.
    private func formerToken(in request: Request, of user: UserID?) async -> UUID128? {
        guard let token = request.bearerToken, let caller = try? await tokens.verify(token, evenExpired: true) else {
            return nil
        }
        return caller.user == user ? caller.token.id : nil
    }

    /// The same for a wrong password, an unknown name and a disabled account.
    private static let refused = Problem.unauthorized("username or password is wrong, or the account is disabled")
}

extension JSONText {
    mutating func token(_ issued: TokenAuthority.Issued, of user: UserID) {
        object {
            $0.field("access_token", issued.token)
            $0.field("token_type", "bearer")
            $0.field("expires_in", issued.expiresIn)
            $0.field("user_id", user.description)
        }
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
