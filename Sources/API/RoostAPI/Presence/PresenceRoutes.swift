internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let presence = ServerFeature(parts: [PresenceRoutes.self])
}

/// `/presence`: who is connected where.
struct PresenceRoutes: FeaturePart {
    private static let maxUsers = 1_000
    private static let maxPage: UInt32 = 10_000

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/presence/nodes", .user) { try await byNode($0, $0.caller()) }
        table.get("/api/presence/:user", .userOrGuest) { try await ofUser($0.user("user"), $0) }
        table.get("/admin/presence", .admin) { try await everybody($0) }
    }

    private func ofUser(_ user: UserID, _ request: Request) async throws -> Response {
        let (caller, footprint) = (try request.caller(), try await request.footprint(at: node))
        // Only the user and admins see devices and nodes.
        let seesAll = caller.user == user || caller.role == .admin
        if !seesAll, try await !node.isContact(user, of: caller.user, in: footprint) {
            throw Problem.forbidden(
                "you can see whether somebody is online once they have written in a conversation that you share")
        }
        let partition = PartitionID(of: user.uuid, count: node.configuration.partitions)
        guard let seen = try await node.ask(LastSeenRead(of: [user]), of: partition).first else {
            throw Problem(.unknownUser)
        }
        let isHidden = seen.isHidden && !seesAll
        let rows = await node.whereabouts(of: seen.devices, user)
        let isQuiet: Bool =
            try await node.ask(AccountRead(user))?.quiet.isQuiet(at: node.wall(), offset: QuietSettings.offset) ?? false
        guard seesAll else {
            // A refusal would give a block away.
            let isBlocked = try await node.ask(WelcomesRead(by: [user], of: caller.user), of: partition).contains(
                where: \.isBlocked)
            let last = isHidden || isBlocked ? nil : rows.compactMap(\.last).max()
            let isOnline = !isBlocked && rows.contains { $0.node != nil }
            return .json {
                $0.objects([isOnline]) { json, isOnline in
                    json.field("status", isOnline ? "online" : "offline")
                    json.field("last_online", last.map(Timestamps.rfc3339))
                    if isQuiet, !isBlocked { json.field("quiet", true) }
                }
            }
        }
        return .json {
            $0.objects(rows) { json, row in
                json.field("device_id", row.record.device.text)
                json.field("node_id", row.node?.name)
                json.field("status", row.node == nil ? "offline" : "online")
                json.field("last_online", row.last.map(Timestamps.rfc3339))
                if isQuiet { json.field("quiet", true) }
            }
        }
    }

    private func byNode(_ request: Request, _ caller: Caller) async throws -> Response {
        guard caller.role == .admin else { throw Problem.forbidden("only admins may do this") }
        let users = try await request.users("user_ids", atMost: Self.maxUsers, at: node)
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

    private func everybody(_ request: Request) async throws -> Response {
        let view = await node.view()
        var users = try request.ids("user_id", UserID.self, atMost: Self.maxUsers)
        var next: UserID?
        if users.isEmpty {
            let limit: UInt32 = try request.query("limit", in: 1...Self.maxPage) ?? 1_000
            let after = try request.query("after", as: UserID.self)
            users = await node.onlineUsers(after: after, limit: Int(limit))
            if users.count == Int(limit) { next = users.last }
        }
        let devices = await node.presence(of: users).sorted { ($0.user, $0.device) < ($1.user, $1.device) }
        return .object {
            $0.object("version") { json in
                for part in view.presenceVersions { json.field(part.node.name, part.version) }
            }
            $0.field("online_devices", view.onlineDevices)
            $0.objects("users", devices.chunked { $0.user == $1.user }) { json, group in
                json.field("user_id", group[0].user.description)
                json.objects("devices", group) { json, view in
                    json.field("device_id", view.device.text)
                    json.field("node_id", view.node.name)
                    json.field("session", view.session.description)
                    json.field("online", view.online)
                    json.field("since", Timestamps.rfc3339(view.since))
                }
            }
            $0.field("next_after", next)
        }
    }
}
