internal import NIOCore
internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Routes with which an admin or an operator creates a password reset link, and with which its user sets a new
/// password. Such a link also hands a placeholder over to its person. The link's code reuses the format of
/// `InviteCode`, with the user's id in place of a conversation's id.
struct ResetLinkRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.post(
            "/api/team/people/:user/reset-link", .user, .plain,
            services.forTeam { try await create(for: $0.user("user"), by: $1.account) })
        table.post("/admin/users/:id/reset-link", .admin) { try await create(for: $0.user("id"), by: nil) }
        table.post("/api/password-reset", .anybody) { try await reset($0) }
        table.post("/api/password-reset/preview", .anybody) { request in
            let account = try await services.resetLink(request.json().required("code"), from: request.address).account
            return .secret {
                $0.field("username", account.username)
                $0.field("name", account.profile.name)
                $0.field("joined", !account.isPlaceholder)
            }
        }
    }

    private func create(for user: UserID, by admin: AccountRecord?) async throws -> Response {
        let account = try await node.livingAccount(user)
        guard admin == nil || account.allowsResetByAdmin else {
            throw Problem.forbidden(
                "only an operator can make a link for a present or former admin, a bot, or an account without a password: "
                    + "see roost users reset-link")
        }
        if admin != nil, account.isPlaceholder { try await requireUnused(account) }
        let maySignOn = account.isPlaceholder && node.configuration.auth.issuers.contains { $0.login != nil }
        if !maySignOn { try services.accounts.requirePasswords() }
        try services.accounts.requirePasswords(for: account.username)
        guard !account.disabled else { throw Problem.conflict("the account is disabled: enable it first") }
        let code = InviteCode(to: ConversationID(user.uuid))
        let link = ResetLink(code.id, for: account, by: admin, at: node.wall())
        let full = Problem.limitExceeded(
            "this account has had \(ResetLink.maxShown) links in 30 days: an operator can run roost users reset-link")
        try await node.apply(ChangeSecurityCommand(user, .addResetLink(link)), explaining: [.limitExceeded: full])
        await tell(user, ofLinkBy: admin)
        return .secret {
            $0.field("code", code.text)
            $0.field("expires_at", microseconds: account.expiry(of: link))
        }
    }

    /// Checks that nobody has used a placeholder by a token that a back end or an operator has made.
    private func requireUnused(_ placeholder: AccountRecord) async throws {
        // Older nodes would refuse the link when it is used.
        guard await node.isUpgraded() else { throw Problem.unavailable(Rejection.awaitsUpgrade) }
        guard try await node.ask(DevicesRead(of: placeholder.user))?.isEmpty == true else {
            throw Problem.forbidden(
                "somebody has used this account, so only an operator can run roost users reset-link")
        }
    }

    /// Tells the user of the link with a note in their conversation with themselves. `GET /api/me` reports the link
    /// anyway, so the note is for apps that do not show that field. The note contains the admin's id but not their
    /// name, because deleting the admin's account could not remove a name from its text.
    private func tell(_ user: UserID, ofLinkBy admin: AccountRecord?) async {
        let text = "\(admin == nil ? "An operator" : "An admin") has made a link to reset your password."
        let meta = JSONText.object { $0.object("reset_link") { $0.field("creator_id", admin?.user) } }
        var note = ClientSend(
            id: nil, conversation: nil, type: "text", content: JSONText { $0.value(text) }.bytes,
            details: MessageDetails(meta: meta.bytes))
        note.toUser = user.description
        _ = await node.within(milliseconds: 2_000) {
            try? await node.send(note, MessageID(node.makeUUID()), from: Viewer(user))
        }
    }

    private func reset(_ request: Request) async throws -> Response {
        let body = try request.json()
        let text: String = try body.required("code")
        let password: String = try body.required("password")
        try services.accounts.requirePasswords()
        let (account, link) = try await services.resetLink(text, from: request.address)
        let user = account.user
        try services.accounts.require(password, of: account.role)
        let hash = try await services.accounts.passwords.hash(password, for: .init(request.address, user))
        try await services.use(.resetPassword(link: link, hash: hash), of: account)
        services.audit.record(.passwordReset, of: account, from: request.address)
        return .object {
            $0.field("status", "updated")
            $0.field("username", account.username)
        }
    }
}

extension Services {
    private static let linkEnded = Problem(
        .notFound, "unknown_link", "code: this link is wrong, used or ended: ask for a new one")

    /// Returns the account that a reset link's code leads to, and the link's id.
    /// - Throws: 404 unless the link is valid, and 429 after too many tries.
    fileprivate func resetLink(_ text: String, from address: ClientAddress) async throws -> (
        account: AccountRecord, link: InviteID
    ) {
        try limits.admitLogin(from: address)
        guard let code = InviteCode(text), let user = code.conversation.map({ UserID($0.uuid) }),
            let account = try await node.ask(AccountRead(user)), account.resetLink(validAt: node.wall())?.id == code.id
        else { throw Self.linkEnded }
        try await requireMaker(ofLinkOf: account)
        return (account, code.id)
    }

    private func requireMaker(ofLinkOf account: AccountRecord) async throws {
        guard let link = account.security.resetLink, let maker = link.maker else { return }
        guard try await node.ask(AccountRead(maker)).map(link.isBacked) == true else { throw Self.linkEnded }
    }

    /// Makes the change that uses up an account's reset link.
    fileprivate func use(_ change: ChangeSecurityCommand.Change, of account: AccountRecord) async throws {
        try await requireMaker(ofLinkOf: account)
        try await node.apply(ChangeSecurityCommand(account.user, change), explaining: [.unknownInvite: Self.linkEnded])
        gate.forget(account.user)
        if account.isPlaceholder { await node.touchConversations(of: account.user) }
    }

    /// Hands the placeholder that a reset link leads to over to an identity provider's user.
    /// - Parameter own: the account that this user signs in to so far, if any.
    func claimPlaceholder(
        by code: String, for identity: ProviderToken.Identity, having own: AccountRecord?, from address: ClientAddress
    ) async throws {
        // The response to an earlier attempt may have been lost.
        if let own, InviteCode(code)?.conversation?.uuid == own.user.uuid { return }
        let (account, link) = try await resetLink(code, from: address)
        guard account.isPlaceholder else { throw Self.linkEnded }
        guard own == nil else {
            throw Problem.conflict(
                "you have another account here already: an operator can join the two with roost users link")
        }
        try await node.apply(IdentityLink(from: identity.caller.user, to: account.user))
        try await use(.claim(link: link, identity: identity.username), of: account)
        audit.record(.placeholderClaimed, of: account, from: address)
    }
}
