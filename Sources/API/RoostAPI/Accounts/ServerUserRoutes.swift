internal import Foundation
internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Accounts and their tokens, as an application's back end manages them.
struct ServerUserRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.put("/api/server/users/:user", .apiKey) { try await upsert($0) }
        table.post("/api/server/tokens", .apiKey) { try await mint($0) }
        // The admin port has the same call, but back ends cannot reach that.
        table.post("/admin/users/:id/password", .apiKey) {
            guard let account = try await account($0.user("id"), $0) else { throw Problem(.unknownUser) }
            defer { services.gate.forget(account.user) }
            return try await services.accounts.resetPassword(of: account, $0)
        }
    }

    /// The account, if the key of the call may manage it.
    private func account(_ user: UserID, _ request: Request) async throws -> AccountRecord? {
        let key = try request.apiKey(.write)
        let account = try await node.account(behind: user)
        if account?.role == .admin { try key.require(.admin) }
        return account
    }

    /// Writes only what differs, so a back end may repeat it at every sign-in without logging anybody out.
    private func upsert(_ request: Request) async throws -> Response {
        let former = try await account(request.user("user"), request)
        let user = try former?.user ?? request.user("user")
        if former?.isDeleted == true {
            throw Problem(.notFound, "unknown_user", "the account was deleted, and its name cannot be used again")
        }
        // A linked name leads to another account only because an operator has decided so.
        let isNamedByUsername = request.pathText("user").flatMap { UsernameRules.userID(of: $0) } == user
        if let former, former.security.isSelfRegistered, isNamedByUsername {
            throw Problem(
                .conflict, "username_taken",
                "somebody has registered this username: choose another one, or if that is the person whom you mean, "
                    + "name the account by its id, \(former.user)")
        }
        let body = try request.json(mayBeEmpty: true)
        let isPublic: Bool? = try body.optional("public")
        var profile = try body.profileChange()
        profile.isBot = try body.optional("bot")
        let disabled: Bool? = try body.optional("disabled")
        let isGuest: Bool? = try body.optional("guest")
        if isGuest == true, former?.role == .admin { throw Problem.guestAsAdmin }
        if let isGuest, isGuest != (former?.isGuest ?? false) { request.audit.set("guest=\(isGuest)") }
        let username = try former?.username ?? newUsername(request)
        var changes: [AccountChange] = []
        let shown = former?.profile ?? UserProfile(name: profile.name ?? nil)
        if shown.changed(by: profile) != shown { changes.append(.profile(profile)) }
        if let isBot = profile.isBot, isBot != shown.isBot { request.audit.set("bot=\(isBot)") }
        if let password: String = try body.optional("password") {
            request.audit.set("password")
            try services.accounts.requirePasswords(for: username)
            try services.accounts.require(password, of: former?.role ?? .user)
            let asker = PasswordHasher.Asker(request.address, user)
            let passwords = services.accounts.passwords
            var isSame = false
            if let former { isSame = try await passwords.verify(password, against: former.passwordHash, for: asker) }
            if !isSame { changes.append(.passwordHash(try await passwords.hash(password, for: asker))) }
        }
        if let disabled, disabled != (former?.disabled ?? false) {
            request.audit.set("disabled=\(disabled)")
            changes.append(.disabled(disabled))
        }
        if let may: Bool = try body.optional("may_stream"), may != (former?.mayStream ?? false) {
            request.audit.set("may_stream=\(may)")
            changes.append(.mayStream(may))
        }

        defer { services.gate.forget(user) }
        if let former {
            if isGuest == true { try await services.makeGuest(former, by: nil) }
            if isGuest == false { try await services.makeMember(former) }
        } else {
            let first = UserProfile(name: shown.name, isBot: profile.isBot == true)
            guard try await node.ensureAccount(user, username: username, profile: first, isGuest: isGuest == true)
            else {
                // Somebody else created it meanwhile, perhaps as an admin's. Accounts never go, so this happens once.
                return try await upsert(request)
            }
        }
        try await node.changing(avatar: profile.avatar, of: .user(user), by: user) {
            for change in changes { try await node.changeAccount(of: user, change) }
        }
        if let isPublic, isPublic != (former?.security.isPublic ?? false) {
            request.audit.set("public=\(isPublic)")
            try await node.apply(ChangeSecurityCommand(user, .isPublic(isPublic)))
        }
        if disabled == true { await node.revokeSessions(of: user) }
        guard let account = try await node.ask(AccountRead(user)) else { throw Problem(.unknownUser) }
        return .object {
            $0.profile(of: account, at: node.wall())
            if !account.disabled { $0.field("disabled", false) }
            if account.security.isPublic { $0.field("public", true) }
            if account.mayStream { $0.field("may_stream", true) }
            $0.field("created", former == nil)
        }
    }

    private func newUsername(_ request: Request) throws -> String {
        // An id does not tell the name that it was derived from.
        guard let name = request.parameters["user"]?.removingPercentEncoding, UserID(name) == nil else {
            throw Problem(.unknownUser)
        }
        return AccountRecord.isExternal(name) ? name : UsernameRules.shown(name)
    }

    private func mint(_ request: Request) async throws -> Response {
        let key = try request.apiKey(.write)
        let body = try request.json()
        let name: String = try body.required("user")
        let device = try body.device()
        guard let user = UsernameRules.userID(named: name), let account = try await account(user, request) else {
            throw Problem(
                .notFound, "unknown_user",
                "there is no such user: create it first, with PUT /api/server/users/{username}")
        }
        request.audit.set("user=\(account.user)")
        guard !account.disabled else { throw Problem.forbidden("the account is disabled") }
        let origin = TokenOrigin.minted(key: await services.authenticator.apiKeys.tag(of: key))
        let issued = try await services.tokens.issue(to: account, role: account.role, origin: origin, device: device)
        return .json { $0.token(issued, of: account.user) }
    }
}
