internal import NIOCore
package import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let profiles: ServerFeature = ServerFeature(parts: [ProfileRoutes.self, UserRoutes.self])
}

/// `/me` and `/settings`: the caller's profile and privacy settings.
struct ProfileRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/me", .enrolling, .light) { try await get($0.caller()) }
        table.put("/api/me", .userOrGuest) { try await change($0) }
        table.get("/api/settings", .userOrGuest) { try await settings(of: $0.caller()) }
        table.put("/api/settings", .userOrGuest) { try await changeSettings($0, $0.caller()) }
        table.post("/api/settings", .userOrGuest) { try await changeSettings($0, $0.caller()) }
    }

    private func get(_ caller: Caller) async throws -> Response {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        return .object { $0.me(account, at: node) }
    }

    /// Tells every partition, since any may hold the user's conversations, and then the account. Safe to retry.
    private func hideReceipts(_ hides: Bool, of user: UserID) async throws {
        let partitions = (0..<node.configuration.partitions).map { PartitionID(UInt16($0)) }
        _ = try await concurrently(partitions) { [node] in
            try await node.apply(HideReceiptsCommand(user, hides, in: $0))
        }
        try await node.apply(ChangeAccountCommand(user, .hidesReceipts(hides)))
    }

    /// What is left out stays as it is; null removes it.
    private func change(_ request: Request) async throws -> Response {
        let body = try request.json()
        let hides: Bool? = try body.optional("hide_receipts")
        let caller = try request.caller(calls: hides == nil ? 1 : node.callsOfAll)
        let change = try body.profileChange()
        let quiet: [AccountChange] = try QuietSettings.changes(in: body)
        // A client may send back the profile as it got it.
        if let isBot: Bool = try body.optional("bot"),
            try await node.ask(AccountRead(caller.user))?.profile.isBot != isBot
        {
            throw Problem.forbidden("only an API key or an operator can change bot")
        }
        if let level: NotifyLevel = try body.optional("notify") {
            try await node.apply(ChangeAccountCommand(caller.user, .notify(level)))
        }
        for change in quiet { try await node.apply(ChangeAccountCommand(caller.user, change)) }
        if let hides { try await hideReceipts(hides, of: caller.user) }
        try await node.changing(avatar: change.avatar, of: .user(caller.user), by: caller.user) {
            try await node.changeAccount(of: caller.user, .profile(change))
        }
        return try await get(caller)
    }

    private func settings(of caller: Caller) async throws -> Response {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        return .object {
            $0.field("hide_last_seen", account.hidesLastSeen)
            $0.field("reachable_by", "\(account.reachability)")
        }
    }

    private func changeSettings(_ request: Request, _ caller: Caller) async throws -> Response {
        let body = try request.json()
        var changes: [AccountChange] = []
        if let hides: Bool = try body.optional("hide_last_seen") { changes.append(.hidesLastSeen(hides)) }
        if let who: Reachability = try body.optional("reachable_by") { changes.append(.reachability(who)) }
        guard !changes.isEmpty else { throw Problem.invalid("give hide_last_seen, reachable_by or both") }
        for change in changes { try await node.apply(ChangeAccountCommand(caller.user, change)) }
        return try await settings(of: caller)
    }
}

extension JSONBody {
    /// `name`, `avatar`, `meta`, `about` and `status` of the body.
    package func profileChange() throws -> ProfileChange {
        let meta: ByteBuffer?? = try changed("meta")
        let about: String?? = try changed("about")
        var change = try ProfileChange(
            name: changedName(), avatar: changed("avatar"), meta: meta.map { $0.map { String(buffer: $0) } },
            about: about.map { try $0.flatMap(About.checked) })
        change.status = try QuietSettings.status(in: self)
        return change
    }
}

extension JSONText {
    /// Writes the fields of the account that its own user is shown.
    mutating func me(_ account: AccountRecord, at node: any NodeService) {
        profile(of: account, at: node.wall())
        fields(of: account.quiet, at: node.wall())
        security(of: account, at: node.wall())
        uploadLimit(of: node.configuration)
        field("group_call_url", ifPresent: node.configuration.features.calls.groupURL)
    }

    package mutating func profile(of account: AccountRecord, at time: Int64) {
        Person(account).current(at: time).writeFields(to: &self)
        key("meta")
        raw(account.profile.meta ?? "null")
        field("role", account.role.name)
        field("hide_receipts", account.hidesReceipts)
    }
}

extension JSONText {
    /// Tells the size of the largest upload, so that an app can refuse a file when it is chosen.
    mutating func uploadLimit(of configuration: ClusterConfig) {
        field("max_file_bytes", configuration.features.files.largestUploadBytes)
    }
}
