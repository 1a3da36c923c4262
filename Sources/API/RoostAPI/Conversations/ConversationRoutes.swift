internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let conversations = ServerFeature(
        parts: [ConversationListRoute.self, ConversationRoutes.self, ConversationSettingsRoutes.self])
}

/// `/conversations`: making them, and who belongs to them.
struct ConversationRoutes: FeaturePart {
    private static let maxMembersPage: UInt32 = 1_000

    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/conversations", .user) { try await create($0) }
        table.get("/api/conversations/:id", .userOrGuest, .light) {
            try await node.answer($0.id("id"), for: $0.caller().user)
        }
        table.get("/api/conversations/:id/members", .userOrGuest) { try await members($0, $0.id("id"), $0.caller()) }
        table.post("/api/conversations/:id/members", .userOrGuest) { request in
            try await services.managing(request) { try await change(request, request.id("id"), with: $0) }
        }
    }

    /// Each member is a row on every replica.
    private static func calls(changing members: Int) -> Int { 1 + members / 2 }

    private func create(_ request: Request) async throws -> Response {
        let body = try request.json()
        let type: ConversationType = try body.required("type")
        let name = try body.changedName() ?? nil
        let setup: GroupSetup = try GroupSetup(
            description: body.changedDescription() ?? nil, rules: body.changedRules())
        guard setup.isDefault || type == .group || type == .channel else {
            throw Problem.invalid(
                "only groups and channels have description, visibility, history, slow_seconds and members_add")
        }
        let written: [String] = try body.optional("user_ids") ?? []
        let caller = try request.caller(calls: Self.calls(changing: written.count))
        let listed = try await UserList(written, in: "user_ids", atMost: node.configuration.limits.maxMembers, at: node)
        let others = listed.users.filter { $0 != caller.user }
        let id = try await conversationID(body.optional("id"), type, caller.user, others)
        if type == .direct {
            if let known = try await node.ask(ConversationRead(id, for: caller.user)) {
                return try await node.answer(known, for: caller.user)
            }
            try await node.requireWelcome(caller.viewer, by: others[0], as: written[0])
        } else {
            try await node.requireWelcome(caller.viewer, by: others, as: listed)
        }
        let command = CreateConversationCommand(
            id: id, type: type, name: name, creator: caller.user, members: others, setup: setup.isDefault ? nil : setup)
        guard case .conversation(var made) = try await node.apply(command) else {
            throw Problem(Rejection.unavailable)
        }
        guard made.lastSeq == 0 else { return try await node.answer(id, for: caller.user) }
        made.reading = ReadingState(readSeq: 0, unread: 0, mentions: 0, lastMessage: nil)
        return try await node.answer(made, for: caller.user)
    }

    /// The id from the body, or a new one. Direct and self conversations derive it from their users.
    private func conversationID(
        _ given: ConversationID?, _ type: ConversationType, _ creator: UserID, _ others: [UserID]
    ) async throws -> ConversationID {
        switch type {
        case .group, .channel:
            guard let given else { return ConversationID(await node.makeUUID()) }
            guard given.importedProduct == nil else {
                throw Problem.invalid("id has the form that imported chats have: choose a random one")
            }
            return given
        case .direct, .self:
            guard given == nil else { throw Problem.invalid("id cannot be chosen for direct and self conversations") }
            if type == .direct {
                guard others.count == 1 else {
                    throw Problem.invalid("user_ids of a direct conversation must name exactly one other user")
                }
                return ConversationID(direct: creator, others[0])
            }
            guard others.isEmpty else {
                throw Problem.invalid("user_ids of a self conversation must be empty or yourself")
            }
            return ConversationID(direct: creator, creator)
        }
    }

    private func members(_ request: Request, _ id: ConversationID, _ caller: Caller) async throws -> Response {
        let limit: UInt32 = try request.query("limit", in: 1...Self.maxMembersPage) ?? Self.maxMembersPage
        let after = try request.query("after", as: UserID.self)
        let read = try await MembersRead(of: id, for: caller.user, after: after, limit: limit).with(
            services.rights(of: request))
        guard let members = try await node.ask(read) else { throw Problem(.noConversation(id)) }
        let people = try await node.people(members.lazy.map(\.user))
        return .object {
            $0.array("members", members) { $0.member($1, people) }
            $0.field("next_cursor", members.count == Int(limit) ? members.last?.user.description : nil)
        }
    }

    private func change(_ request: Request, _ id: ConversationID, with rights: OpenGroupRights) async throws -> Response
    {
        let change = try await MembersRequest(request.json(), at: node)
        let caller = try request.caller(calls: Self.calls(changing: change.listed.written.count))
        if caller.isGuest, change.action != .change(.remove) || change.users != [caller.user] {
            throw Problem.closedToGuests
        }
        switch change.action {
        case .change(.add):
            try await node.requireWelcome(
                caller.viewer, by: change.users.filter { $0 != caller.user }, as: change.listed)
        case .change: break
        case .restrict(.ban), .restrict(.silence):
            let hidden = try await node.strangers(among: change.users, to: caller.viewer)
            try change.requireUsers(among: await node.people(change.users.filter { !hidden.contains($0) }))
        // Somebody who was banned may be a stranger by now, and an error must not tell whether a stranger exists.
        case .restrict where caller.viewer.mayBeRestricted(by: node.configuration.auth): break
        case .restrict: try change.requireUsers(among: await node.people(change.users))
        }
        request.audit.set(change.summary)
        try await change.apply(in: id, by: caller.user, with: rights, at: node)
        return .object { $0.field("status", "updated") }
    }
}
