internal import NIOCore
internal import RoostChat
internal import RoostConfig
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// API keys. A key itself is shown once, in the answer that creates it.
struct APIKeyRoutes: FeaturePart {
    private static let defaultGraceSeconds: UInt32 = 86_400

    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/apikeys", .admin) { _ in
            let keys = try await keys()
            return .json { $0.array(keys) { json, key in json.object { $0.fields(of: key) } } }
        }
        table.post("/admin/apikeys", .admin) { request in
            let body = try request.json()
            let name: String = try body.required("name")
            guard ConfigFile.isName(name) else { throw Problem.invalid("name \(ConfigFile.nameRule)") }
            return try await create(name, body.optional("scope") ?? .write, request)
        }
        table.post("/admin/apikeys/:id/rotate", .admin) { request in
            let grace = try request.query("grace_seconds", in: UInt32(0)...31_536_000) ?? Self.defaultGraceSeconds
            let old = try await key(request, among: keys().filter { $0.expiresAt == nil })
            return try await create(old.name, old.scope, request, replacing: old, graceSeconds: grace)
        }
        table.delete("/admin/apikeys/:id", .admin) { request in
            let key = try await key(request, among: keys())
            try await node.apply(ChangeAPIKeysCommand(end: key.id))
            return .object { $0.field("status", "revoked") }
        }
    }

    private func keys() async throws -> [APIKey] {
        try await node.ask(APIKeysRead()).filter { $0.isValid(at: node.wall()) }
    }

    /// By its id, or by a name that only one key has.
    private func key(_ request: Request, among keys: [APIKey]) throws -> APIKey {
        let text = String(request.parameters["id"] ?? "")
        let found = keys.filter { $0.id == UUID128(text) || $0.name == text }
        guard let key = found.first else { throw Problem(.unknownKey) }
        guard found.count == 1 else { throw Problem.conflict("\(found.count) keys have this name: give the id of one") }
        return key
    }

    private func create(
        _ name: String, _ scope: APIKey.Scope, _ request: Request, replacing old: APIKey? = nil,
        graceSeconds: UInt32 = 0
    ) async throws -> Response {
        let secret = APIKey.prefix + Base64URL.encode(randomBytes(32))
        var key = APIKey(
            id: await node.makeUUID(), name: name, scope: scope, hash: ByteBuffer(bytes: ConstantTime.digest(secret)),
            createdAt: node.wall())
        request.audit.set("\(key.auditName) scope=\(scope.name)")
        if let old, await node.isUpgraded() { key.succeed(old) }
        let command = ChangeAPIKeysCommand(add: key, end: old?.id, graceSeconds: graceSeconds)
        let full = Problem.conflict("there are \(APIKey.capacity) API keys already: revoke one first")
        try await node.apply(command, explaining: [.limitExceeded: full])
        return .object {
            $0.fields(of: key)
            $0.field("key", secret)
        }
    }
}

extension JSONText {
    fileprivate mutating func fields(of key: APIKey) {
        field("id", key.id.description)
        field("name", key.name)
        field("scope", key.scope.name)
        field("created_at", Timestamps.rfc3339(key.createdAt))
        field("expires_at", key.expiresAt.map(Timestamps.rfc3339))
    }
}
