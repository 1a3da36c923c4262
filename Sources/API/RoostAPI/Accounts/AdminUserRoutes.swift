internal import NIOCore
internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Accounts as an operator sees and makes them.
struct AdminUserRoutes: FeaturePart {
    private static let maxPage: UInt32 = 1_000
    /// Enough members to tell conversations apart.
    private static let shownMembers = 3

    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/users", .admin) { request in
            guard let text = request.query("q") else { return try await list(request) }
            return try await find(text, request)
        }
        table.post("/admin/users", .admin) { try await create($0) }
        table.get("/admin/users/:id", .admin) { try await show($0.id("id")) }
        table.delete("/admin/users/:id", .admin) { try await delete($0.id("id"), $0) }
        table.get("/admin/users/:id/conversations", .admin) { try await conversations($0, of: $0.id("id")) }
        table.post("/admin/users/:id/disable", .admin) { try await set($0.id("id"), disabled: true) }
        table.post("/admin/users/:id/enable", .admin) { try await set($0.id("id"), disabled: false) }
        table.post("/admin/users/:id/logout", .admin) { try await logout($0.id("id")) }
        table.put("/admin/users/:id/role", .admin) { try await setRole(of: $0.user("id"), $0) }
        table.put("/admin/users/:id/bot", .admin) { try await setBot(of: $0.user("id"), $0) }
        table.put("/admin/users/:id/public", .admin) { try await setPublic(of: $0.user("id"), $0) }
        table.post("/admin/users/:id/password", .admin) {
            guard let account = try await node.ask(AccountRead($0.user("id"))) else { throw Problem(.unknownUser) }
            return try await services.accounts.resetPassword(of: account, $0)
        }
    }

    /// A page by user id; a full one says where the next begins (RFC 8288).
    private func list(_ request: Request) async throws -> Response {
        let limit: UInt32 = try request.query("limit", in: 1...Self.maxPage) ?? Self.maxPage
        let after = try request.query("after", as: UserID.self)
        let page = try await node.accounts(after: after, limit: limit)
        var response = await listing(page)
        if page.count == Int(limit), let last = page.last {
            let next = "</admin/users?after=\(last.user)&limit=\(limit)>; rel=\"next\""
            response.headers.add(name: "link", value: next)
        }
        return response
    }

    /// An exact match of the username or id comes first in the results, and matches of a sign-on handle last.
    private func find(_ text: String, _ request: Request) async throws -> Response {
        let limit = try request.query("limit", in: 1...Self.maxPage) ?? Self.maxPage
        let text = text.split(separator: " ").joined(separator: " ")
        guard (1...DisplayName.maxBytes).contains(text.utf8.count) else {
            throw Problem.invalid("q must have 1 to \(DisplayName.maxBytes) bytes")
        }
        guard request.query("after") == nil else { throw Problem.invalid("a search has no pages: leave out after") }
        let read = FindAccountsRead(named: text, limit: min(limit, FindAccountsRead.maxFound))
        var found = try await node.askAll { _ in read }.joined()
            .sorted { ($0.username.lowercased(), $0.user) < ($1.username.lowercased(), $1.user) }
        if let user = try await node.userID(named: text), let exact = try await node.ask(AccountRead(user)) {
            found = [exact] + found.filter { $0.user != user }
        }
        if found.count < read.limit {
            let named = Set(found.map(\.user))
            found += try await HandleSearch(text).run(at: node, limit: Int(read.limit)).filter {
                !named.contains($0.user)
            }
        }
        return await listing(Array(found.prefix(Int(read.limit))))
    }

    private func listing(_ accounts: [AccountRecord]) async -> Response {
        let revoked = await node.revokedHooks(among: accounts)
        return .json {
            $0.objects(accounts) { json, account in
                json.fields(of: account)
                if revoked.contains(account.user) { json.field("revoked", true) }
            }
        }
    }

    private func create(_ request: Request) async throws -> Response {
        let credentials = try AccountRoutes.Credentials(request.json())
        let role = credentials.role ?? .user
        let isBot: Bool = try request.json().optional("bot") ?? false
        let isGuest: Bool = try request.json().optional("guest") ?? false
        request.audit.set("username=\(credentials.username) role=\(role)" + (isGuest ? " guest=true" : ""))
        let account = try await services.accounts.create(
            username: credentials.username, password: credentials.password, role: role, isGuest: isGuest,
            from: request.address, byOperator: true, isBot: isBot)
        return .object { $0.fields(of: account) }
    }

    private func set(_ named: UserID, disabled: Bool) async throws -> Response {
        let account: AccountRecord? = try await node.account(behind: named)
        guard disabled || account?.isDeleted != true else {
            throw Problem(.notFound, "unknown_user", "the account is deleted: see roost users readmit")
        }
        let user: UserID = account?.user ?? named
        try await node.changeAccount(of: user, .disabled(disabled))
        if disabled { await node.revokeSessions(of: user) }
        return Self.answer(disabled ? "disabled" : "enabled", for: named, leadingTo: account)
    }

    /// Names the account that a provider's user signs in to, if that is not the one that the call has named.
    private static func answer(_ status: String, for named: UserID, leadingTo account: AccountRecord?) -> Response {
        .object {
            $0.field("status", status)
            if let account, account.user != named, !account.isDeleted { $0.field("linked_username", account.username) }
        }
    }

    /// Does what the user could have done with `DELETE /api/me`.
    private func delete(_ user: UserID, _ request: Request) async throws -> Response {
        let cleanup: AccountCleanup = try request.accountCleanup()
        request.audit.set("messages=\(cleanup == .removeMessages ? "remove" : "keep")")
        defer { services.gate.forget(user) }
        let account: AccountRecord? = try await node.account(behind: user)
        try await node.changeAccount(of: user, .deleted(cleanup))
        // A deletion that is under way keeps the choice with which it began.
        if cleanup == .removeMessages, let running = try await node.ask(AccountRead(user))?.cleanup, running != cleanup
        {
            throw Problem.conflict("the account is being deleted without its messages: ask again in a minute")
        }
        return Self.answer("deleted", for: user, leadingTo: account)
    }

    private func setRole(of user: UserID, _ request: Request) async throws -> Response {
        let role: AccountRole = try request.json().required("role")
        request.audit.set("role=\(role.name)")
        try await node.apply(SetRoleCommand(user, role), explaining: [.conflict: .guestAsAdmin])
        services.gate.forget(user)
        return .object { $0.field("status", "updated") }
    }

    private func setBot(of user: UserID, _ request: Request) async throws -> Response {
        let isBot: Bool = try request.json().required("bot")
        request.audit.set("bot=\(isBot)")
        try await node.changeAccount(of: user, .profile(ProfileChange(isBot: isBot)))
        return .object { $0.field("status", "updated") }
    }

    private func setPublic(of user: UserID, _ request: Request) async throws -> Response {
        let isPublic: Bool = try request.json().required("public")
        request.audit.set("public=\(isPublic)")
        try await node.apply(ChangeSecurityCommand(user, .isPublic(isPublic)))
        return .object { $0.field("status", "updated") }
    }

    /// Ends all sessions and tokens of the user, who may log in again.
    private func logout(_ user: UserID) async throws -> Response {
        let account: AccountRecord? = try await node.account(behind: user)
        try await node.apply(RevokeTokensCommand(user: account?.user ?? user, .all))
        return Self.answer("logged out", for: user, leadingTo: account)
    }

    private func show(_ user: UserID) async throws -> Response {
        guard let account = try await node.ask(AccountRead(user)) else { throw Problem(.unknownUser) }
        let isRevoked = await node.revokedHooks(among: [account]).contains(user)
        let devices = try await node.ask(DevicesRead(of: user)) ?? []
        // Null while a partition has no leader: a part of the sum would mislead.
        let footprint = await node.footprint(of: user)
        let pending = try? await node.gather(from: footprint) { _ in UnacknowledgedRead(by: user, devices: devices) }
            .whole().flatMap(\.answer)
        let conversations = try? await node.gather(from: footprint) { _ in ConversationCountRead(of: user) }
            .whole().reduce(0) { $0 + $1.answer }
        // The SDKs keep the names of devices there.
        let names: JSONBody? = account.profile.meta.flatMap { try? JSONBody(ByteBuffer(string: $0)) }?["roost_devices"]
        let online = await node.presence(of: [user]).filter(\.online)
        let partition = PartitionID(of: user.uuid, count: node.configuration.partitions)
        let leader = await node.view().partitions.first { $0.id == partition }?.leader
        return .object {
            $0.fields(of: account)
            if isRevoked { $0.field("revoked", true) }
            $0.field("partition", Int(partition.value))
            $0.field("leader", leader?.name)
            $0.objects("devices", devices) { json, record in
                let view = online.first { $0.device == record.device }
                json.field("device_id", record.device)
                json.field("name", ifPresent: names?[record.device.description] as String?)
                json.field("session", view?.session.description)
                json.field("node_id", view?.node.name)
                json.field("pending", pending?.filter { $0.device == record.device }.map(\.count).reduce(0, +))
            }
            $0.field("conversations", conversations)
        }
    }

    /// Lists a user's conversations, so that an operator can find a message without knowing its id.
    private func conversations(_ request: Request, of user: UserID) async throws -> Response {
        guard let devices = try await node.ask(DevicesRead(of: user)) else { throw Problem(.unknownUser) }
        let read = try request.conversationPage(of: user)
        let page = try await node.list(read, in: node.footprint(of: user)).whole()
        let (ids, conversations) = (page.places.map(\.conversation), page.conversations)
        let people = try await node.people(conversations.flatMap { $0.members.prefix(Self.shownMembers).map(\.user) })
        let counts = try await node.byPartition(ids, of: \.uuid) {
            try await node.ask(BacklogSizesRead(of: user, devices, in: $0), of: $1)
        }
        let pending = Dictionary(counts.map { ($0.conversation, $0.count) }) { first, _ in first }
        let activeAt = Dictionary(page.places.map { ($0.conversation, $0.activeAt) }) { first, _ in first }
        return .object {
            $0.objects("conversations", conversations) { json, conversation in
                json.field("id", conversation.id.description)
                json.field("type", conversation.type.name)
                json.field("name", conversation.name)
                json.field("last_seq", conversation.lastSeq)
                json.field("last_at", microseconds: conversation.lastSeq > 0 ? activeAt[conversation.id] : nil)
                json.field("member_count", Int(conversation.memberCount))
                json.objects("members", conversation.members.prefix(Self.shownMembers)) { json, member in
                    json.field("user_id", member.user.description)
                    json.field("username", people[member.user]?.username)
                }
                json.field("pending", pending[conversation.id] ?? 0)
            }
            $0.field("next_cursor", page.nextCursor(limit: read.limit))
        }
    }
}

extension JSONText {
    mutating func fields(of account: AccountRecord) {
        field("user_id", account.user.description)
        field("username", account.shownUsername)
        field("name", account.profile.name)
        field("about", account.profile.about)
        field("bot", account.profile.isBot)
        field("role", account.role.name)
        field("disabled", account.disabled)
        field("deleted", account.isDeleted)
        if account.isGuest { field("guest", true) }
        if account.security.isPublic { field("public", true) }
        if account.isRemoved { field("removed", true) }
        if account.isPlaceholder { field("joined", false) }
        if account.security.factor != nil { field("totp", true) }
        field("linked_to", ifPresent: account.signOn.linkedTo)
        field("created_at", Timestamps.rfc3339(account.createdAt))
    }
}
