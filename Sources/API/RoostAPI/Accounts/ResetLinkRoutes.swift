internal import NIOCore
internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Routes with which an admin or an operator creates a password reset link, and with which its user sets a new
/// password. The link's code reuses the format of `InviteCode`, with the user's id in place of a conversation's id.
struct ResetLinkRoutes: FeaturePart {
    private static let ended = Problem(
        .notFound, "unknown_link", "code: this link is wrong, used or ended: ask for a new one")

    let services: Services

    func add(to table: RouteTable) {
        table.post(
            "/api/team/people/:user/reset-link", .user, .plain,
            services.forTeam { try await create(for: $0.user("user"), by: $1.account) })
        table.post("/admin/users/:id/reset-link", .admin) { try await create(for: $0.user("id"), by: nil) }
        table.post("/api/password-reset", .anybody) { try await reset($0) }
    }

    private func create(for user: UserID, by admin: AccountRecord?) async throws -> Response {
        let account = try await node.livingAccount(user)
        guard admin == nil || account.allowsResetByAdmin else {
            throw Problem.forbidden(
                "only an operator can make a link for a present or former admin, a bot, or an account without a password: "
                    + "see roost users reset-link")
        }
        try services.accounts.requirePasswords()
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
            $0.field("expires_at", microseconds: link.expiresAt)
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
        try services.limits.admitLogin(from: request.address)
        guard let code = InviteCode(text), let user = code.conversation.map({ UserID($0.uuid) }),
            let account = try await node.ask(AccountRead(user)), let link = account.resetLink(validAt: node.wall()),
            link.id == code.id
        else { throw Self.ended }
        try services.accounts.require(password, of: account.role)
        let hash = try await services.accounts.passwords.hash(password, for: .init(request.address, user))
        if let maker = link.maker, try await node.ask(AccountRead(maker)).map(link.isBacked) != true {
            throw Self.ended
        }
        try await node.apply(
            ChangeSecurityCommand(user, .resetPassword(link: code.id, hash: hash)),
            explaining: [.unknownInvite: Self.ended])
        services.gate.forget(user)
        services.audit.record(.passwordReset, of: account, from: request.address)
        return .object {
            $0.field("status", "updated")
            $0.field("username", account.username)
        }
    }
}
