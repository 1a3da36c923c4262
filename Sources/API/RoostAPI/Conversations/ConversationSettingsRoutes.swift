internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// A conversation's name, avatar, description, message lifetime and rules, and each member's own settings.
struct ConversationSettingsRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.put("/api/conversations/:id", .user) { request in
            try await services.managing(request) {
                try await change(request, request.id("id"), request.caller(), with: $0)
            }
        }
        table.get("/api/conversations/:id/me", .userOrGuest) {
            try await own($0.id("id"), of: $0.caller().user) { conversation in
                .object { $0.settings(conversation.settings, in: conversation.id, hasLeft: false) }
            }
        }
        table.put("/api/conversations/:id/me", .userOrGuest) { try await arrange($0, $0.id("id"), $0.caller()) }
    }

    private func change(_ request: Request, _ id: ConversationID, _ caller: Caller, with rights: OpenGroupRights)
        async throws -> Response
    {
        let body = try request.json()
        let allowed = MessageDetails.allowedTTL
        let ttl = try body.changed("ttl").map { (given: Double?) throws(Problem) -> UInt32 in
            guard let given else { return 0 }
            guard let seconds = UInt32(exactly: given), allowed.contains(seconds) else {
                throw .invalid("ttl must be null, or seconds from \(allowed.lowerBound) to \(allowed.upperBound)")
            }
            return seconds
        }
        var rules: RulesChange = try body.changedRules()
        rules.isClosed = try body.optional("closed")
        request.audit.set("changed=" + body.names.sorted().joined(separator: ","))
        let command = try ChangeConversationCommand(
            id, by: caller.user, name: body.changedName(), avatar: body.changed("avatar"),
            description: body.changedDescription(), ttl: ttl, rules: rules == RulesChange() ? nil : rules)
        try await node.changing(avatar: command.avatar, of: .conversation(id), by: caller.user) {
            try await node.apply(Command(command).with(rights))
        }
        return try await node.answer(id, for: caller.user, with: rights)
    }

    private func arrange(_ request: Request, _ id: ConversationID, _ caller: Caller) async throws -> Response {
        let body = try request.json()
        // Null or 0 unmutes.
        var mutedUntil: Int64?
        if let wanted = try body.changed("muted_until") as Double?? {
            guard let time = Timestamps.microseconds(wanted ?? 0), time >= 0 else {
                throw Problem.invalid("muted_until must be UNIX seconds")
            }
            mutedUntil = time
        }
        let settings = try SetMemberSettingsCommand(
            id, of: caller.user, mutedUntil: mutedUntil, isArchived: body.optional("archived"),
            isPinned: body.optional("pinned"), clearedTo: body.optional("cleared_to"))
        let level: NotifyLevel?? = try body.changed("notify")
        if let from = try body.changed("unread_from") as UInt64?? {
            let noMessage = Problem.invalid("unread_from must be null, or the seq of a message that you can read")
            try await node.apply(
                MarkUnreadCommand(id, of: caller.user, from: from), explaining: [.unknownMessage: noMessage])
        }
        if let level {
            try await node.apply(SetNotifyCommand(id, of: caller.user, to: level))
        }
        try await node.apply(settings)
        return try await own(id, of: caller.user) { try await node.answer($0, for: caller.user) }
    }

    /// A former member is told their own settings, and nothing else of the conversation.
    private func own(
        _ id: ConversationID, of user: UserID, asMember: (ConversationSnapshot) async throws -> Response
    ) async throws -> Response {
        switch await node.read(ConversationRead(id, for: user)) {
        case .success(let conversation?): return try await asMember(conversation)
        case .success(nil), .failure(.notMember):
            guard let left = try await node.left(id, by: user).mapError(Problem.init).get() else {
                throw Problem(.noConversation(id))
            }
            return .object {
                $0.settings(left.settings, in: id, hasLeft: true)
                $0.field("revision", left.revision)
            }
        case .failure(let rejection): throw Problem(rejection)
        }
    }
}

extension JSONText {
    fileprivate mutating func settings(_ settings: MemberSettings, in conversation: ConversationID, hasLeft: Bool) {
        field("id", conversation.description)
        field("left", hasLeft)
        settings.writeFields(to: &self)
        if hasLeft, settings.isGone, !conversation.isDerived { field("deleted", true) }
    }
}

extension JSONBody {
    /// The new name of a user or conversation. An omitted one is kept, and null removes it.
    func changedName() throws -> String?? {
        let name: String?? = try changed("name")
        return try name.map { try $0.map { try DisplayName.required(DisplayName.cleaned($0)) } }
    }

    /// The new description of a conversation. An omitted one is kept, and null or a blank text removes it.
    func changedDescription() throws -> String?? {
        let given: String?? = try changed("description")
        guard DescriptionRow.allows(given.flatMap(\.self)) else {
            throw Problem.invalid("description must have at most \(DescriptionRow.maxLength) characters")
        }
        return given.map { $0.flatMap(DisplayName.cleaned(lines:)) }
    }

    func changedRules() throws -> RulesChange {
        let slow: UInt32? = try optional("slow_seconds", in: 0...ConversationRules.maxSlowSeconds)
        return try RulesChange(
            visibility: optional("visibility"), history: optional("history"),
            slowSeconds: has("slow_seconds") ? slow ?? 0 : nil, membersAdd: optional("members_add"))
    }
}
