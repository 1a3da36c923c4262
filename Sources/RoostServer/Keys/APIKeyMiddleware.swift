internal import RoostChat
internal import RoostNode

/// Lets only calls with an API key through. Their routes say which scope they need, by `APIContext.apiKey`.
struct APIKeyMiddleware: Middleware {
    let node: any NodeService
    let keys: APIKeyCache
    let audit: AuditLog

    func handle(_ request: Request, context: APIContext, next: @escaping Handler) async throws -> Response {
        let key = try await audit.admitting(request, context) {
            guard let secret = request.bearerToken, secret.hasPrefix(APIKey.prefix) else {
                throw Problem.unauthorized("an API key is needed: create one with `roost apikeys create`")
            }
            return try await node.withinHTTPTimeout { try await keys.key(secret) }
        }
        context.credential.set()
        var context = context
        context.key = key
        return try await audit.run(request, context, by: key.auditName, next)
    }
}

extension APIContext {
    /// - Throws: 403 if the key of the call has a lower scope.
    @discardableResult
    func apiKey(_ scope: APIKey.Scope) throws(Problem) -> APIKey {
        guard let key else { throw .unauthorized("an API key is needed") }
        try key.require(scope)
        return key
    }
}
