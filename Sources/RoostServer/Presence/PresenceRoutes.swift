internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/presence`: who is connected where.
struct PresenceRoutes {
    private static let maxUsers = 1_000

    let node: any NodeService

    func add(to table: RouteTable) {
        table.get("/api/presence/nodes") { request, context in try await byNode(request, context.caller()) }
        table.get("/api/presence/:user") { _, context in
            try await ofUser(context.user("user"), context.caller(calls: node.callsOfAll))
        }
    }

    private func ofUser(_ user: UserID, _ caller: Caller) async throws -> Response {
        // Only the user and admins see devices and nodes.
        let seesAll = caller.user == user || caller.role == .admin
        if !seesAll, try await !node.isContact(user, of: caller.user) {
            throw Problem.forbidden(
                "you can see whether somebody is online once they have written in a conversation that you share")
        }
        let partition = PartitionID(of: user.uuid, count: node.configuration.partitions)
        guard let seen = try await node.ask(LastSeenRead(of: [user]), of: partition).first else {
            throw Problem(.unknownUser)
        }
        let isHidden = seen.isHidden && !seesAll
        let rows = await node.whereabouts(of: seen.devices, user)
        guard seesAll else {
            // A refusal would give a block away.
            let isBlocked = try await node.ask(WelcomesRead(by: [user], of: caller.user), of: partition).contains(
                where: \.isBlocked)
            let last = isHidden || isBlocked ? nil : rows.map(\.last).max()
            let isOnline = !isBlocked && rows.contains { $0.node != nil }
            return .json {
                $0.objects([isOnline]) { json, isOnline in
                    json.field("status", isOnline ? "online" : "offline")
                    json.field("last_online", last.map(Timestamps.rfc3339))
                }
            }
        }
        return .json {
            $0.objects(rows) { json, row in
                json.field("device_id", row.record.device.text)
                json.field("node_id", row.node?.name)
                json.field("status", row.node == nil ? "offline" : "online")
                json.field("last_online", Timestamps.rfc3339(row.last))
            }
        }
    }

    private func byNode(_ request: Request, _ caller: Caller) async throws -> Response {
        guard caller.role == .admin else { throw Problem.forbidden("only admins may do this") }
        let users = try request.users("user_ids", atMost: Self.maxUsers)
        let online = await node.presence(of: users).filter(\.online)
            .sorted { ($0.node, $0.user, $0.device) < ($1.node, $1.user, $1.device) }
        return .object { json in
            for group in online.chunked({ $0.node == $1.node }) {
                json.objects(group[0].node.name, group) { json, view in
                    json.field("user_id", view.user.description)
                    json.field("device_id", view.device.text)
                }
            }
        }
    }
}
