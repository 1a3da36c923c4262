package import RoostChat
internal import RoostCore
package import RoostHTTPServer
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
        let origins = try await node.ask(DeviceOriginsRead(of: caller.user))
        let signedOut = try await signedOutDevices(of: caller)
        return .json {
            $0.objects(rows) { json, row in
                json.field("device_id", row.record.device.text)
                json.field("created_at", Timestamps.rfc3339(row.record.createdAt))
                json.field("status", row.node == nil ? "offline" : "online")
                json.field("node_id", row.node?.name)
                json.field("last_online", Timestamps.rfc3339(row.last ?? row.record.seenAt))
                if row.last == nil { json.field("approximate", true) }
                json.field("signed_in", row.node != nil || !signedOut.contains(row.record.device))
                guard let origin = origins.first(where: { $0.device == row.record.device })?.origin else {
                    return json.field("came_by", "sign_in")
                }
                json.field("came_by", "link")
                json.field("device_name", origin.name)
                json.field("linked_by", origin.linkedBy?.text)
            }
        }
    }

    /// Returns no tokens until all nodes are upgraded.
    private func tokens(of user: UserID) async throws -> [DeviceTokensRead.Item] {
        await node.isUpgraded() ? try await node.ask(DeviceTokensRead(of: user)) : []
    }

    /// Returns the devices whose tokens have all ended.
    private func signedOutDevices(of caller: Caller) async throws -> Set<DeviceID> {
        let account = try await services.gate.confirm(caller)
        func isLive(_ token: TokenStamp, on device: DeviceID) async throws -> Bool {
            // An application gets another token from its issuer, or shows its API key again, whenever it starts.
            let isCurrent = token.origin != token.origin.inherited || token.expires > node.wall() / 1_000_000
            guard isCurrent, account.revocations.permits(token, on: device) else { return false }
            return try await services.authenticator.apiKeys.backs(token.origin)
        }
        var signedOut: Set<DeviceID> = []
        for item in try await tokens(of: caller.user) {
            guard let last = item.tokens.last else { continue }
            if try await !isLive(last, on: item.device) { signedOut.insert(item.device) }
        }
        return signedOut
    }

    private func remove(_ device: DeviceID, _ caller: Caller, withLinked: Bool) async throws -> Response {
        // A device that removes itself loses its token too.
        let kept = caller.device == device ? nil : caller.token.id
        let before = try await tokens(of: caller.user)
        if withLinked {
            try await node.apply(RemoveWithLinkedDevicesCommand(of: caller.user, device, keeping: kept))
            services.gate.forget(caller.user)
        } else {
            try await revoke(.device(device, keeping: kept), caller.user)
        }
        let remaining = try await tokens(of: caller.user).map(\.device)
        for token in before.filter({ !remaining.contains($0.device) }).flatMap(\.tokens)
        where token.id != kept && token.origin == token.origin.inherited {
            try await revoke(.token(withRenewals(token, of: caller.user)), caller.user)
        }
        return .object { $0.field("status", "removed") }
    }

    private func logout(_ request: Request, _ caller: Caller) async throws -> Response {
        let everywhere = try request.json(mayBeEmpty: true).optional("everywhere") ?? false
        if everywhere { try await revoke(.all, caller.user) }
        // A provider's token may be dated ahead, so that `.all` misses it.
        if !everywhere || caller.credential == .provider {
            let isRenewable = caller.credential == .own && caller.isRenewable
            let token = isRenewable ? try await withRenewals(caller.token, of: caller.user) : caller.token
            try await revoke(.token(token), caller.user)
        }
        return .object { $0.field("status", "logged out") }
    }

    /// Returns a stamp that stands for the token and all its renewals, which share its id. It is as new as the newest
    /// of them can be, so that the account remembers the revocation for as long as any of them could be valid.
    private func withRenewals(_ token: TokenStamp, of user: UserID) async throws -> TokenStamp {
        guard await node.isUpgraded(), let account = try await node.ask(AccountRead(user)) else { return token }
        let lastExpiry = node.wall() / 1_000_000 + Int64(node.configuration.security.tokenLifetimeSeconds)
        return TokenStamp(
            id: token.id, generation: account.revocations.generation, expires: max(token.expires, lastExpiry))
    }

    private func revoke(_ revocation: TokenRevocation, _ user: UserID) async throws {
        try await node.apply(RevokeTokensCommand(user: user, revocation))
        services.gate.forget(user)
    }
}

/// A device, the node it is connected to, if any, and when it was last online, if this node knows that.
typealias DeviceWhereabouts = (record: DeviceRecord, node: NodeID?, last: Int64?)

extension NodeService {
    func whereabouts(of devices: [DeviceRecord], _ user: UserID) async -> [DeviceWhereabouts] {
        let online = await presence(of: [user]).filter(\.online)
        var rows: [DeviceWhereabouts] = []
        for record in devices.sorted(by: { $0.device < $1.device }) {
            let node = online.first { $0.device == record.device }?.node
            let last = node == nil ? await lastOnline(user: user, device: record.device) : wall()
            rows.append((record, node, last))
        }
        return rows
    }

    /// Returns the command that evicts one of a user's devices, or nil if `devices` is empty.
    package func eviction(among devices: [DeviceRecord], of user: UserID) async throws -> Command? {
        let home = PartitionID(of: user.uuid, count: configuration.partitions)
        let pushed = try await ask(PushRecipientsRead(among: [user]), of: home)
        let away = await whereabouts(of: devices, user).filter { $0.node == nil }
        return Command.evicting(oneOf: devices, sparing: pushed.first, keeping: nil) { record in
            away.first { $0.record.device == record.device }.map { max($0.last ?? 0, record.seenAt) }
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
