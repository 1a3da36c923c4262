internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// A conversation's name, avatar and message lifetime, and each member's own settings.
struct ConversationSettingsRoutes {
    let node: any NodeService

    func add(to table: RouteTable) {
        table.put("/api/conversations/:id") { request, context in
            try await change(request, context.id("id"), context.caller())
        }
        table.put("/api/conversations/:id/me") { request, context in
            try await arrange(request, context.id("id"), context.caller())
        }
    }

    private func change(_ request: Request, _ id: ConversationID, _ caller: Caller) async throws -> Response {
        let body = try request.json()
        let allowed = MessageDetails.allowedTTL
        let ttl = try body.changed("ttl").map { (given: Double?) throws(Problem) -> UInt32 in
            guard let given else { return 0 }
            guard let seconds = UInt32(exactly: given), allowed.contains(seconds) else {
                throw .invalid("ttl must be null, or seconds from \(allowed.lowerBound) to \(allowed.upperBound)")
            }
            return seconds
        }
        try await node.apply(
            .changeConversation(
                .init(
                    id, by: caller.user, name: body.changedName(), avatar: body.changed("avatar"), ttl: ttl)))
        return try await node.conversationAnswer(id, for: caller.user)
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
        try await node.apply(
            .setMemberSettings(
                .init(
                    id, of: caller.user, mutedUntil: mutedUntil, isArchived: body.optional("archived"),
                    isPinned: body.optional("pinned"),
                    clearedTo: body.optional("cleared_to"))))
        return try await node.conversationAnswer(id, for: caller.user)
    }
}

extension JSONBody {
    /// The new name of a user or conversation. An omitted one is kept, and null removes it.
    func changedName() throws -> String?? {
        let name: String?? = try changed("name")
        if case let name?? = name, !DisplayName.isAllowed(name) {
            throw Problem.invalid("name must be \(DisplayName.rule)")
        }
        return name
    }
}
