internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// A team's admins see all its people, and decide who is an admin, a guest or disabled.
struct TeamPeopleRoutes: FeaturePart {
    private static let maxPage: UInt32 = 1_000
    private static let shownGuests: Int = 20

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/team/people", .user, .plain, services.forTeam { request, _ in try await list(request) })
        table.put("/api/team/people/:user", .user, .plain, services.forTeam { request, _ in try await change(request) })
        table.get("/api/conversations/:id/guests", .userOrGuest) { try await guests(in: $0.id("id"), $0) }
    }

    private func list(_ request: Request) async throws -> Response {
        let limit = try request.query("limit", in: 1...Self.maxPage) ?? Self.maxPage
        let page = try await node.accounts(after: request.query("cursor", as: UserID.self), limit: limit)
        let people = page.filter { !$0.isDeleted && !$0.isHook }
        return .object {
            $0.objects("users", people) { $0.teamFields(of: $1, at: node.wall()) }
            $0.field("next_cursor", page.count == Int(limit) ? page.last?.user : nil)
        }
    }

    /// It can be repeated after a failure.
    private func change(_ request: Request) async throws -> Response {
        let body = try request.json()
        try body.refuseFields(except: ["role", "guest", "disabled"])
        let role: AccountRole? = try body.optional("role")
        let (isGuest, isDisabled): (Bool?, Bool?) = try (body.optional("guest"), body.optional("disabled"))
        let asked = [
            role.map { "role=\($0.name)" }, isGuest.map { "guest=\($0)" }, isDisabled.map { "disabled=\($0)" },
        ].compactMap(\.self)
        guard !asked.isEmpty else { throw Problem.invalid("give role, guest or disabled") }
        request.audit.set(asked.joined(separator: " "))
        let former = try await node.livingAccount(request.user("user"))
        if role ?? former.role == .admin, isGuest ?? former.isGuest { throw Problem.guestAsAdmin }
        defer { services.gate.forget(former.user) }
        if isGuest == false, former.isGuest { try await setGuest(false, former.user) }
        if former.role == .admin, !former.disabled, role == .user || isDisabled == true {
            try await depose(former.user, role, isDisabled)
        } else {
            try await set(role, isDisabled, of: former.user)
        }
        if isGuest == true { try await setGuest(true, former.user) }
        let changed = try await node.livingAccount(former.user)
        if former.isGuest, !changed.isGuest {
            try await SignUp(changed, isBot: changed.profile.isBot, at: node).joinGroups(at: node)
        }
        return .object { $0.teamFields(of: changed, at: node.wall()) }
    }

    /// Two admins may step down at once, in different partitions. So this looks again afterwards, and undoes the change if
    /// nobody is left.
    private func depose(_ admin: UserID, _ role: AccountRole?, _ isDisabled: Bool?) async throws {
        try await node.requireAdmin(besides: admin)
        try await set(role, isDisabled, of: admin)
        do {
            try await node.requireAdmin(besides: admin)
        } catch let problem as Problem where problem == .lastAdmin {
            try await set(.admin, false, of: admin)
            throw problem
        }
    }

    private func set(_ role: AccountRole?, _ isDisabled: Bool?, of user: UserID) async throws {
        if let role { try await node.apply(SetRoleCommand(user, role), explaining: [.conflict: .guestAsAdmin]) }
        if let isDisabled { try await node.changeAccount(of: user, .disabled(isDisabled)) }
        if isDisabled == true { await node.revokeSessions(of: user) }
    }

    private func setGuest(_ isGuest: Bool, _ user: UserID) async throws {
        try await node.apply(ChangeSecurityCommand(user, .guest(isGuest)), explaining: [.conflict: .guestAsAdmin])
        await node.touchConversations(of: user, cause: .profile)
        // Until then, another node could still let a new guest create a group.
        try await services.gate.outwait()
        guard isGuest else { return }
        _ = try await concurrently(node.groups(of: user).filter { $0.role != .member }) { [node] group in
            // Whoever would inherit if they left does so now.
            var change = ChangeMembersCommand(conversation: group.id, actor: user, users: [user], action: .remove)
            var unfit = try await node.ask(UnfitHeirsRead(after: change))
            unfit.guests.append(user)
            change.action = .demote
            try await node.apply(change.passingOver(unfit))
        }
    }

    /// Lets a client that knows only some members of a large group say that it has guests.
    private func guests(in id: ConversationID, _ request: Request) async throws -> Response {
        var (guests, page): ([Person], [UserID]) = ([], [])
        repeat {
            let read = MembersRead(
                of: id, for: try request.caller(calls: 1 + page.count / 100).user, after: page.last, limit: Self.maxPage
            )
            guard let members = try await node.ask(read) else { throw Problem(.noConversation(id)) }
            page = members.map(\.user)
            guests += try await node.people(page).values.filter(\.isGuest).sorted { $0.user < $1.user }
        } while page.count == Self.maxPage && guests.count < Self.shownGuests
        return .object { $0.field("users", Array(guests.prefix(Self.shownGuests))) }
    }
}

extension JSONText {
    fileprivate mutating func teamFields(of account: AccountRecord, at time: Int64) {
        Person(account).current(at: time).writeFields(to: &self)
        // A person has these two fields only while they are true.
        if !account.isGuest { field("guest", false) }
        if !account.disabled { field("disabled", false) }
        field("role", account.role.name)
        field("totp", account.security.factor != nil)
        field("has_password", !account.passwordHash.isEmpty)
        field("may_reset", account.allowsResetByAdmin)
        field("linked_to", ifPresent: account.signOn.linkedTo)
        field("created_at", Timestamps.rfc3339(account.createdAt))
    }
}
