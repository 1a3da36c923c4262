internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// The route with which an operator lists all groups and channels, sorted by name.
struct AdminGroupsRoute: FeaturePart {
    private static let defaultPage: UInt32 = 50
    /// A page ends early once its names and descriptions have this many bytes.
    private static let maxTextBytes: Int = 2 << 20

    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/conversations", .admin) { try await list($0) }
    }

    private func list(_ request: Request) async throws -> Response {
        let text = request.query("q") ?? ""
        guard text.utf8.count <= DisplayName.maxBytes else {
            throw Problem.invalid("q must have at most \(DisplayName.maxBytes) bytes")
        }
        let wanted: UInt32 = try request.query("limit", in: 1...GroupsRead.maxPage) ?? Self.defaultPage
        let limit = await node.isUpgraded() ? wanted : min(wanted, UInt32(ReadLimits.conversations))
        let cursor = request.query("cursor") ?? ""
        let after = GroupPlace(base64URL: cursor)
        guard cursor.isEmpty || after != nil else { throw Problem.invalid("cursor is not valid") }

        let read = GroupsRead(named: text, after: after, limit: limit)
        let found = await node.gather(from: PartitionSet(count: node.configuration.partitions).all) { _ in read }
        if let failure = found.failure { throw Problem(failure) }
        let page = Array(found.value.flatMap(\.answer).sorted().prefix(Int(limit)))
        let groups = try await describe(page)
        let hasMore = page.count == Int(limit) || groups.count < page.count
        return .object {
            $0.objects("conversations", groups.compactMap(\.self)) { $0.summary(of: $1) }
            $0.field("next_cursor", hasMore ? page[groups.count - 1].base64URL : nil)
        }
    }

    /// Reads the first of the groups: at least `ReadLimits.conversations`, and then as many as fit into a quarter of
    /// the request's time and into `maxTextBytes`.
    private func describe(_ places: [GroupPlace]) async throws -> [ConversationSnapshot?] {
        let end = node.now() + UInt64(node.configuration.timing.httpTimeoutMilliseconds) * 1_000_000 / 4
        var groups: [ConversationSnapshot?] = []
        var bytes = 0
        for batch in places.chunks(of: ReadLimits.conversations) {
            let more = try await concurrently(batch) { [node] in try await node.ask(ConversationRead($0.id, for: nil)) }
            groups += more
            bytes += more.reduce(0) { $0 + ($1?.name?.utf8.count ?? 0) + ($1?.description?.utf8.count ?? 0) }
            if bytes > Self.maxTextBytes || node.now() >= end { break }
        }
        return groups
    }
}

extension JSONText {
    /// Writes the fields that an operator is shown of every conversation.
    mutating func summary(of conversation: ConversationSnapshot) {
        field("id", conversation.id.description)
        field("type", conversation.type.name)
        field("name", conversation.name)
        field("description", conversation.description)
        field("visibility", (conversation.access?.rules ?? ConversationRules()).visibility.name)
        field("created_at", Timestamps.rfc3339(conversation.createdAt))
        field("last_seq", conversation.lastSeq)
        field("member_count", Int(conversation.memberCount))
    }
}
