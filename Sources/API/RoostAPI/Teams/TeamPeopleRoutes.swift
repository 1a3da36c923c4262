internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Routes with which a team's admins list all its people, and decide who is an admin, a guest or disabled.
struct TeamPeopleRoutes: FeaturePart {
    private static let maxPage: UInt32 = 1_000
    private static let shownGuests: Int = 20

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/team/people", .user, .plain, services.forTeam { request, _ in try await list(request) })
        table.put(
            "/api/team/people/:user", .user, .plain, services.forTeam { try await change($0, by: $1.account.user) })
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

    /// Changes a person's role, or whether they are a guest or disabled. The request can be repeated after a failure.
    private func change(_ request: Request, by admin: UserID) async throws -> Response {
        let body = try request.json()
        let role: AccountRole? = try body.optional("role")
        let isGuest: Bool? = try body.optional("guest")
        let isDisabled: Bool? = try body.optional("disabled")
        let leavesDefaults: Bool = try body.optional("leave_default_groups") ?? false
        guard !leavesDefaults || isGuest == true else {
            throw Problem.invalid("leave_default_groups goes only with guest: true")
        }
        let asked = [
            role.map { "role=\($0.name)" }, isGuest.map { "guest=\($0)" }, isDisabled.map { "disabled=\($0)" },
            leavesDefaults ? "leave_default_groups=true" : nil,
        ].compactMap(\.self)
        guard !asked.isEmpty else { throw Problem.invalid("give role, guest or disabled") }
        request.audit.set(asked.joined(separator: " "))
        let former = try await node.livingAccount(request.user("user"))
        let user = former.user
        if role ?? former.role == .admin, isGuest ?? former.isGuest { throw Problem.guestAsAdmin }
        defer { services.gate.forget(user) }
        if isGuest == false { try await services.makeMember(former) }
        if former.isActiveAdmin, role == .user || isDisabled == true {
            try await services.depose(user, by: admin, demoting: role == .user, disabling: isDisabled == true)
        } else {
            if let role { try await node.apply(SetRoleCommand(user, role), explaining: [.conflict: .guestAsAdmin]) }
            if isDisabled == true { try await node.changeAccount(of: user, .disabled(true)) }
        }
        if isDisabled == true { await node.revokeSessions(of: user) }
        if isGuest == true { try await services.makeGuest(former, by: admin, leavingDefaultGroups: leavesDefaults) }
        // Enabling comes last, because it gives a removed person the default groups unless they are a guest.
        if isDisabled == false { try await node.changeAccount(of: user, .disabled(false)) }
        let changed = try await node.livingAccount(user)
        return .object { $0.teamFields(of: changed, at: node.wall()) }
    }

    /// Lists the first guests of a conversation. A client that has loaded only some members of a large group can thus
    /// show that the group has guests.
    private func guests(in id: ConversationID, _ request: Request) async throws -> Response {
        var guests: [Person] = []
        var page: [UserID] = []
        // The first page is small, because it is enough for a group that has many guests.
        var limit: UInt32 = 100
        while guests.count < Self.shownGuests {
            let user = try request.caller(calls: 1 + page.count / 100).user
            let read = MembersRead(of: id, for: user, after: page.last, limit: limit)
            guard let members = try await node.ask(read) else { throw Problem(.noConversation(id)) }
            page = members.map(\.user)
            guests += try await node.people(page).values.filter(\.isGuest).sorted { $0.user < $1.user }
            if page.count < limit { break }
            limit = Self.maxPage
        }
        return .object { $0.field("users", Array(guests.prefix(Self.shownGuests))) }
    }
}

extension JSONText {
    fileprivate mutating func teamFields(of account: AccountRecord, at time: Int64) {
        Person(account).current(at: time).writeFields(to: &self)
        // `Person` leaves out the usual values of `guest`, `disabled` and `joined`, but this response always has them.
        if !account.isGuest { field("guest", false) }
        if !account.disabled { field("disabled", false) }
        if !Person(account).isPlaceholder { field("joined", !account.isPlaceholder) }
        if account.isRemoved, !Person(account).isRemoved { field("removed", true) }
        field("role", account.role.name)
        field("totp", account.security.factor != nil)
        field("has_password", !account.passwordHash.isEmpty)
        field("may_reset", account.allowsResetByAdmin)
        field("linked_to", ifPresent: account.signOn.linkedTo)
        field("created_at", Timestamps.rfc3339(account.createdAt))
    }
}
