internal import RoostChat
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let keys = ServerFeature(parts: [SigningKeyRoutes.self, APIKeyRoutes.self])
}

/// The keys that sign tokens.
struct SigningKeyRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/keys", .admin) { _ in try await list() }
        table.post("/admin/keys/rotate", .admin) { _ in try await rotate() }
        table.delete("/admin/keys/:id", .admin) { try await remove(String($0.parameters["id"] ?? "")) }
    }

    private func list() async throws -> Response {
        guard let keys = await node.refreshSigningKeys() else {
            throw Problem.unavailable("the signing keys cannot be read")
        }
        let signing = SigningKey.signing(among: keys)?.id
        return .json {
            $0.array(keys.sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }) { $0.key($1, signing: signing) }
        }
    }

    private func rotate() async throws -> Response {
        switch await node.rotateSigningKey() {
        case .success(let key): return .json { $0.key(key, signing: nil) }
        case .failure(.limitExceeded):
            throw Problem.conflict(
                "there are too many keys: old ones are removed when everything they signed has expired")
        case .failure(let rejection): throw Problem(rejection)
        }
    }

    private func remove(_ id: String) async throws -> Response {
        let inUse = Problem.conflict("this key is in use: rotate first")
        try await node.apply(RemoveSigningKeyCommand(id: id), explaining: [.notAllowed: inUse])
        return .object { $0.field("status", "removed") }
    }
}

extension JSONText {
    /// Everything except the secret.
    fileprivate mutating func key(_ key: SigningKey, signing: String?) {
        object {
            $0.field("id", key.id)
            $0.field("created_at", Timestamps.rfc3339(key.createdAt))
            $0.field("active_at", key.activeAt == 0 ? nil : Timestamps.rfc3339(key.activeAt))
            $0.field("signs", key.id == signing)
        }
    }
}
