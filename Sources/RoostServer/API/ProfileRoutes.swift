internal import NIOCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/me`: the caller's profile.
struct ProfileRoutes {
    let node: any NodeService

    func add(to table: RouteTable) {
        table.get("/api/me") { _, context in try await get(context.caller()) }
        table.put("/api/me") { request, context in try await change(request, context) }
    }

    private func get(_ caller: Caller) async throws -> Response {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        return .object { $0.profile(of: account) }
    }

    /// Tells every partition, since any may hold the user's conversations, and then the account. Safe to retry.
    private func hideReceipts(_ hides: Bool, of user: UserID) async throws {
        let partitions = (0..<node.configuration.partitions).map { PartitionID(UInt16($0)) }
        _ = try await concurrently(partitions) { [node] in
            try await node.apply(.hideReceipts(.init(user, hides, in: $0)))
        }
        try await node.apply(.changeAccount(.init(user, .hidesReceipts(hides))))
    }

    private struct Change: Decodable {
        var hidesReceipts: Bool?

        enum CodingKeys: String, CodingKey { case hidesReceipts = "hide_receipts" }
    }

    /// What is left out stays as it is; null removes it.
    private func change(_ request: Request, _ context: APIContext) async throws -> Response {
        let body = try request.json(Change.self)
        let caller = try context.caller(calls: body.hidesReceipts == nil ? 1 : node.callsOfAll)
        let change = try request.profileChange()
        if let hides = body.hidesReceipts { try await hideReceipts(hides, of: caller.user) }
        try await node.apply(.changeAccount(.init(caller.user, .profile(change))))
        return try await get(caller)
    }
}

extension Request {
    /// `name`, `avatar` and `meta` of the body.
    func profileChange() throws -> ProfileChange {
        guard let shown = try optionalJSON(NameAndAvatar.self) else { return ProfileChange() }
        try shown.check()
        var change = ProfileChange(name: shown.name, avatar: shown.avatar)
        if let meta = JSONBody.raw("meta", in: body).map({ String(buffer: $0) }) {
            change.meta = .some(meta == "null" ? nil : meta)
        }
        return change
    }
}

extension JSONText {
    mutating func profile(of account: AccountRecord) {
        fields(of: Person(account))
        key("meta")
        raw(account.profile.meta ?? "null")
        field("role", account.role.name)
        field("hide_receipts", account.hidesReceipts)
    }
}
