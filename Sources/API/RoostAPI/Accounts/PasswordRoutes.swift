internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Token renewal, password changes and account deletion.
struct PasswordRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/token", .userOrGuest) { try await renew($0.caller()) }
        table.put("/api/me/password", .userOrGuest) { try await change($0) }
        table.delete("/api/me", .userOrGuest) { try await delete($0) }
    }

    /// Issues a token like the caller's, with a fresh lifetime.
    private func renew(_ caller: Caller) async throws -> Response {
        // Otherwise a token of minutes would buy access that the provider can never end.
        if caller.credential == .provider { throw Problem.forbidden("get a new token from your identity provider") }
        guard caller.isRenewable else { throw Problem.forbidden("sign in at your identity provider again") }
        let account: AccountRecord = try await services.gate.confirm(caller)
        try await node.requireRenewal(of: account, for: caller)
        // A node of 1.5 would not see that the two tokens end together.
        let sharesID = caller.credential == .own ? await node.isUpgraded() : false
        let issued = try await services.tokens.issue(
            to: account, role: caller.role, origin: caller.token.origin.inherited,
            renewing: sharesID ? caller.token : nil, device: caller.device)
        return .json { $0.token(issued, of: caller.user) }
    }

    /// Revokes all of the account's tokens, and returns a new one.
    private func change(_ request: Request) async throws -> Response {
        let caller = try request.caller()
        let body = try request.json()
        let new: String = try body.required("new")
        let account = try await services.account(confirmedBy: body.required("old"), as: "old", request)
        try services.accounts.require(new, of: account.role)
        let hash = try await services.accounts.passwords.hash(new, for: .init(request.address, caller.user))
        // Hashing is slow, and the token may have been revoked or the password reset in the meantime.
        try await services.gate.confirm(caller)
        try await node.apply(ChangeAccountCommand(caller.user, .passwordHash(hash, replacing: account.passwordHash)))
        services.gate.forget(caller.user)
        services.audit.record(.passwordChanged, of: account, from: request.address)
        guard let changed = try await node.ask(AccountRead(caller.user)), changed.passwordHash == hash,
            !changed.disabled
        else { throw Problem.unauthorized("the account was changed meanwhile: log in again") }
        // The password has just been shown, so the new token needs no single sign-on.
        let origin = caller.token.origin == .signOn ? .login : caller.token.origin.inherited
        let issued = try await services.tokenAfterPassword(
            of: changed, role: caller.role, origin: origin, device: caller.device)
        return .json { $0.token(issued, of: caller.user) }
    }

    /// One log entry ends the account. Its leader cleans up afterwards, whatever happens to this node.
    private func delete(_ request: Request) async throws -> Response {
        let caller = try request.caller()
        let body = try request.json(mayBeEmpty: true)
        let cleanup: AccountCleanup = try request.accountCleanup()
        if cleanup == .removeMessages, try await node.team()?.membersErase == false {
            throw Problem.forbidden(
                "this team keeps its messages, so nothing was deleted: leave out messages=remove, or ask an admin")
        }
        let password: String? = try body.optional("password")
        if let password { _ = try await services.account(confirmedBy: password, as: "password", request) }
        let account = try await services.gate.confirm(caller)
        let isAPIKey = if case .apiKey = caller.credential { true } else { false }
        if password == nil, !isAPIKey, !account.passwordHash.isEmpty, node.configuration.auth.allowsPasswords {
            throw Problem(.forbidden, "password_required", "password is missing: deleting an account needs it")
        }
        if account.role == .admin, try await node.team() != nil { try await node.requireAdmin(besides: account.user) }
        try await services.requireCode(of: account, in: request, afterPassword: password != nil)
        defer { services.gate.forget(caller.user) }
        try await node.changeAccount(of: caller.user, .deleted(cleanup))
        services.audit.record(.accountDeleted, of: account, from: request.address)
        return .object { $0.field("status", "deleted") }
    }
}

extension NodeService {
    /// - Throws: 403 if the way in which the caller has signed in no longer earns a new token.
    func requireRenewal(of account: AccountRecord, for caller: Caller) async throws {
        // Such a token works only while the identity provider vouches for the user.
        guard caller.token.origin != .signOn else { return }
        // Otherwise whoever had signed in before passwords were turned off would stay in for ever.
        guard configuration.auth.allowsPasswords || account.passwordHash.isEmpty else {
            throw Problem.forbidden("this server no longer takes passwords: sign in another way")
        }
        if caller.credential == .own, try await lacksFactor(account) { throw Problem.factorRequired }
    }
}

extension Services {
    /// Returns the caller's account if this is its password.
    func account(confirmedBy password: String, as field: String, _ request: Request) async throws -> AccountRecord {
        let caller = try request.caller()
        let guesser = Guesser(user: caller.user, address: request.address, token: caller.token.id)
        guard let account = try await accounts.account(with: password, by: guesser, failure: .passwordFailed) else {
            throw Problem.forbidden("\(field) is not the password")
        }
        return account
    }
}

extension Request {
    /// What becomes of a deleted account's messages, by `messages` in the query or the body.
    func accountCleanup() throws -> AccountCleanup {
        switch try query("messages") ?? json(mayBeEmpty: true).optional("messages") {
        case nil, "keep": .keepMessages
        case "remove": .removeMessages
        default: throw Problem.invalid("messages must be keep or remove")
        }
    }
}
