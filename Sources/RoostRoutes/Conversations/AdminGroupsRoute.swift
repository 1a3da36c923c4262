internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// The route with which an operator lists all groups and channels, sorted by name.
struct AdminGroupsRoute: FeaturePart {
    private static let defaultPage: UInt32 = 50

    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/conversations", .admin) { try await list($0) }
    }

    private func list(_ request: Request) async throws -> Response {
        let text = request.query("q") ?? ""
        guard text.utf8.count <= DisplayName.maxBytes else {
            throw Problem.invalid("q must have at most \(DisplayName.maxBytes) bytes")
        }
        let limit: UInt32 = try request.query("limit", in: 1...UInt32(ReadLimits.conversations)) ?? Self.defaultPage
        let cursor = request.query("cursor") ?? ""
        let after = GroupPlace(base64URL: cursor)
        guard cursor.isEmpty || after != nil else { throw Problem.invalid("cursor is not valid") }

        let read = GroupsRead(named: text, after: after, limit: limit)
        let found = await node.gather(from: PartitionSet(count: node.configuration.partitions).all) { _ in read }
        if let failure = found.failure { throw Problem(failure) }
        let page: ArraySlice<GroupPlace> = found.value.flatMap(\.answer).sorted().prefix(Int(limit))
        let groups: [ConversationSnapshot?] = try await concurrently(page) { [node] in
            try await node.ask(ConversationRead($0.id, for: nil))
        }
        return .object {
            $0.objects("conversations", groups.compactMap(\.self)) { $0.summary(of: $1) }
            $0.field("next_cursor", page.count == Int(limit) ? page.last?.base64URL : nil)
        }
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
