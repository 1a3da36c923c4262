internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let adminConversations: ServerFeature = ServerFeature(
        parts: [AdminConversationRoutes.self, AdminGroupsRoute.self, GroupDeletionRoutes.self])
}

/// Conversations as an operator sees them.
struct AdminConversationRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/conversations/:id", .admin) { try await conversation($0, $0.id("id")) }
        table.get("/admin/conversations/:id/messages", .admin) { try await messages($0, $0.id("id")) }
        table.post("/admin/conversations/:id/members", .admin) { try await changeMembers($0, $0.id("id")) }
    }

    /// An operator may do what the owner may, and also demote the owner. Users' settings for who may add them do not
    /// apply.
    private func changeMembers(_ request: Request, _ id: ConversationID) async throws -> Response {
        let change = try await MembersRequest(request.json(), at: node)
        request.audit.set(change.summary)
        try change.requireUsers(among: await node.people(change.users))
        let notMember = Problem(.forbidden, "not_member", "only members can be promoted or demoted: add them first")
        let notAllowed = Problem(
            .forbidden, "not_allowed",
            id.isDerived
                ? "the members of a direct conversation cannot be changed"
                : "a group needs an owner: add another member before you demote this one")
        try await change.apply(
            in: id, by: ChangeMembersCommand.theOperator, at: node,
            explaining: [.notMember: notMember, .notAllowed: notAllowed])
        return .object { $0.field("status", "updated") }
    }

    /// An operator sees that there was a message, not what it says.
    private func messages(_ request: Request, _ id: ConversationID) async throws -> Response {
        let limit: UInt32 = try request.query("limit", in: 1...100) ?? 50
        let end = UInt64(Int64.max)
        let before: UInt64 = try request.query("before", in: 1...end) ?? end
        let messages = try await node.ask(OutlinesRead(of: id, before: before, limit: limit))
        let people = try await node.people(messages.lazy.map(\.sender))
        return .object {
            $0.objects("messages", messages) { json, message in
                json.field("id", message.id.description)
                json.field("seq", message.seq)
                json.field("number", message.number)
                json.field("sender_id", message.sender.description)
                json.field("username", people[message.sender]?.username)
                json.field("sent_at", microseconds: message.sentAt)
                json.field("type", message.type)
                json.field("bytes", message.bytes)
                json.field("deleted", message.isDeleted)
            }
        }
    }

    private func conversation(_ request: Request, _ id: ConversationID) async throws -> Response {
        guard let found = try await node.ask(CursorsRead(in: id, after: request.query("after", as: UserID.self))) else {
            throw Problem(.unknownConversation)
        }
        let snapshot = found.conversation
        let partition = PartitionID(of: id.uuid, count: node.configuration.partitions)
        let leader = await node.view().partitions.first { $0.id == partition }?.leader
        return .object {
            $0.summary(of: snapshot)
            $0.field("partition", Int(partition.value))
            $0.field("leader", leader?.name)
            $0.objects("members", snapshot.members) { json, member in
                json.field("user_id", member.user.description)
                json.field("role", member.role.name)
                json.field("current", member.current)
            }
            $0.objects("cursors", found.cursors.filter { $0.device != .reader }) { json, cursor in
                json.field("user_id", cursor.user.description)
                json.field("device_id", cursor.device.text)
                json.field("seq", cursor.seq)
            }
        }
    }
}
