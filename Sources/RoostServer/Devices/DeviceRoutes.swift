package import RoostChat
package import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let devices = ServerFeature(parts: [DeviceRoutes.self])
}

/// `/devices` and `/logout`: list devices, remove them and revoke tokens.
struct DeviceRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/devices", .userOrGuest) { try await list($0.caller()) }
        // This drops its cursors in every partition.
        table.delete("/api/devices/:id", .userOrGuest) {
            try await remove($0.device("id"), $0.caller(calls: node.callsOfAll), withLinked: $0.flag("linked"))
        }
        table.post("/api/logout", .enrolling) { try await logout($0, $0.caller()) }
    }

    private func list(_ caller: Caller) async throws -> Response {
        guard let devices = try await node.ask(DevicesRead(of: caller.user)) else { throw Problem(.unknownUser) }
        let rows = await node.whereabouts(of: devices, caller.user)
        // No device can have been linked before all nodes are upgraded.
        let origins =
            await node.isAwaitingUpgrade(to: DeviceLink.since)
            ? [] : try await node.ask(DeviceOriginsRead(of: caller.user))
        return .json {
            $0.objects(rows) { json, row in
                json.field("device_id", row.record.device.text)
                json.field("created_at", Timestamps.rfc3339(row.record.createdAt))
                json.field("status", row.node == nil ? "offline" : "online")
                json.field("node_id", row.node?.name)
                json.field("last_online", Timestamps.rfc3339(row.last))
                guard let origin = origins.first(where: { $0.device == row.record.device })?.origin else {
                    return json.field("came_by", "sign_in")
                }
                json.field("came_by", "link")
                json.field("device_name", origin.name)
                json.field("linked_by", origin.linkedBy?.text)
            }
        }
    }

    private func remove(_ device: DeviceID, _ caller: Caller, withLinked: Bool) async throws -> Response {
        // A device that removes itself loses its token too.
        let kept = caller.device == device ? nil : caller.token.id
        if withLinked {
            try await node.apply(RemoveWithLinkedDevicesCommand(of: caller.user, device, keeping: kept))
            services.gate.forget(caller.user)
        } else {
            try await revoke(.device(device, keeping: kept), caller.user)
        }
        return .object { $0.field("status", "removed") }
    }

    private func logout(_ request: Request, _ caller: Caller) async throws -> Response {
        let everywhere = try request.json(mayBeEmpty: true).optional("everywhere") ?? false
        if everywhere { try await revoke(.all, caller.user) }
        // A provider's token may be dated ahead, so that `.all` misses it.
        if !everywhere || caller.credential == .provider { try await revoke(.token(caller.token), caller.user) }
        return .object { $0.field("status", "logged out") }
    }

    private func revoke(_ revocation: TokenRevocation, _ user: UserID) async throws {
        try await node.apply(RevokeTokensCommand(user: user, revocation))
        services.gate.forget(user)
    }
}

/// A device, the node it is connected to, if any, and when it was last online.
typealias DeviceWhereabouts = (record: DeviceRecord, node: NodeID?, last: Int64)

extension NodeService {
    func whereabouts(of devices: [DeviceRecord], _ user: UserID) async -> [DeviceWhereabouts] {
        let online = await presence(of: [user]).filter(\.online)
        var rows: [DeviceWhereabouts] = []
        for record in devices.sorted(by: { $0.device < $1.device }) {
            let node = online.first { $0.device == record.device }?.node
            let last = node == nil ? await lastOnline(user: user, device: record.device) : wall()
            rows.append((record, node, last ?? record.seenAt))
        }
        return rows
    }

    /// Returns the command that evicts one of a user's devices, or nil if `devices` is empty.
    package func eviction(among devices: [DeviceRecord], of user: UserID) async -> Command? {
        let away = await whereabouts(of: devices, user).filter { $0.node == nil }
        return Command.evicting(oneOf: devices, keeping: nil) { record in
            away.first { $0.record.device == record.device }.map { max($0.last, record.seenAt) }
        }
    }
}

extension Request {
    /// A device in the path.
    package func device(_ name: String) throws(Problem) -> DeviceID {
        guard let device = parameters[name].flatMap({ DeviceID(String($0)) }) else { throw .wrongDevice }
        return device
    }
}

extension DeviceID {
    /// Nil unless a client may call itself so.
    package init?(ofClient text: String) {
        guard text != Self.server.text else { return nil }
        self.init(text)
    }
}

extension Problem {
    package static let wrongDevice = Problem.invalid(
        "device_id must be 1 to 64 letters, digits, '.', '_' or '-', and not _server")
}
