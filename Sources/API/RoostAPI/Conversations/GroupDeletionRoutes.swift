internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Routes with which a group's owner or an operator deletes the group for everybody.
struct GroupDeletionRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.delete("/admin/conversations/:id", .admin) {
            try await delete($0.id("id"), by: ChangeMembersCommand.theOperator)
        }
        table.delete("/api/conversations/:id", .user) { request in
            let id: ConversationID = try request.id("id")
            let account = try await services.gate.confirm(request.caller())
            let response = try await delete(id, by: account.user)
            services.audit.record(.groupDeleted, of: account, from: request.address, what: id.description)
            return response
        }
    }

    private func delete(_ id: ConversationID, by actor: UserID) async throws -> Response {
        let why =
            id.isDerived
            ? "a direct conversation cannot be deleted: clear it instead" : "only the owner can delete a group"
        let hooks = try? await node.ask(IncomingHooksRead(of: id, for: actor))
        try await node.changing(avatar: id.isDerived ? .none : .some(nil), of: .conversation(id), by: actor) {
            try await node.apply(
                DeleteGroupCommand(id, by: actor), explaining: [.notAllowed: Problem(.forbidden, "not_allowed", why)])
        }
        for hook in hooks ?? [] { await node.disableAccount(ofRevoked: hook.id) }
        return .object { $0.field("status", "deleted") }
    }
}
