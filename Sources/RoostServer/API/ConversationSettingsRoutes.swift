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

    private struct Change: Decodable {
        var shown: NameAndAvatar
        /// Seconds, or null to keep messages. A `Double`, so that a value out of range gets a helpful error.
        var ttl: Double??

        private enum Keys: String, CodingKey { case ttl }
        init(from decoder: any Decoder) throws {
            shown = try NameAndAvatar(from: decoder)
            ttl = try decoder.container(keyedBy: Keys.self).changed(.ttl)
        }
    }

    private func change(_ request: Request, _ id: ConversationID, _ caller: Caller) async throws -> Response {
        let body = try request.json(Change.self)
        try body.shown.check()
        let allowed = MessageDetails.allowedTTL
        let ttl = try body.ttl.map { given throws(Problem) -> UInt32 in
            guard let given else { return 0 }
            guard let seconds = UInt32(exactly: given), allowed.contains(seconds) else {
                throw .invalid("ttl must be null, or seconds from \(allowed.lowerBound) to \(allowed.upperBound)")
            }
            return seconds
        }
        try await node.apply(
            .changeConversation(
                .init(
                    id, by: caller.user, name: body.shown.name, avatar: body.shown.avatar, ttl: ttl)))
        return try await node.conversationAnswer(id, for: caller.user)
    }

    private struct Arrangement: Decodable {
        /// UNIX seconds. Null or 0 unmutes.
        var mutedUntil: Double??
        var archived: Bool?
        var pinned: Bool?
        var clearedTo: UInt64?

        private enum Keys: String, CodingKey {
            case archived, pinned
            case mutedUntil = "muted_until"
            case clearedTo = "cleared_to"
        }
        init(from decoder: any Decoder) throws {
            let fields = try decoder.container(keyedBy: Keys.self)
            mutedUntil = try fields.changed(.mutedUntil)
            archived = try fields.decodeIfPresent(Bool.self, forKey: .archived)
            pinned = try fields.decodeIfPresent(Bool.self, forKey: .pinned)
            clearedTo = try fields.decodeIfPresent(UInt64.self, forKey: .clearedTo)
        }
    }

    private func arrange(_ request: Request, _ id: ConversationID, _ caller: Caller) async throws -> Response {
        let body = try request.json(Arrangement.self)
        var mutedUntil: Int64?
        if let wanted = body.mutedUntil {
            guard let time = Timestamps.microseconds(wanted ?? 0), time >= 0 else {
                throw Problem.invalid("muted_until must be UNIX seconds")
            }
            mutedUntil = time
        }
        try await node.apply(
            .setMemberSettings(
                .init(
                    id, of: caller.user, mutedUntil: mutedUntil, isArchived: body.archived, isPinned: body.pinned,
                    clearedTo: body.clearedTo)))
        return try await node.conversationAnswer(id, for: caller.user)
    }
}

/// An update to a user or conversation. An omitted field is kept, and null removes it.
struct NameAndAvatar: Decodable {
    var name: String??
    var avatar: String??

    private enum Keys: String, CodingKey { case name, avatar }
    init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Keys.self)
        name = try fields.changed(.name)
        avatar = try fields.changed(.avatar)
    }

    func check() throws(Problem) {
        if case .some(.some(let name)) = name, !DisplayName.isAllowed(name) {
            throw .invalid("name must be \(DisplayName.rule)")
        }
    }
}

extension KeyedDecodingContainer {
    /// Nil if the field is missing, an inner nil if it is null.
    func changed<Value: Decodable>(_ key: Key) throws -> Value?? {
        contains(key) ? .some(try decodeIfPresent(Value.self, forKey: key)) : nil
    }
}
