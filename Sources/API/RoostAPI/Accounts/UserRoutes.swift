internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
package import RoostNode
package import RoostProtocol
internal import RoostStorageAPI

/// `/users` and `/blocks`: public profiles, and whose messages a user does not want to see.
struct UserRoutes: FeaturePart {
    /// Users per call.
    private static let maxListed = 100
    private static let maxFound: UInt32 = 50
    /// The shortest query. With one letter, a few calls would list everybody. One Chinese character may be a name.
    fileprivate static let minBeginning = 2

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/users", .userOrGuest) { try await list($0) }
        table.get("/api/blocks", .userOrGuest, .light) { try await blocked(by: $0.caller()) }
        table.put("/api/blocks/:user", .userOrGuest) { try await set($0.user("user"), true, $0.caller()) }
        table.delete("/api/blocks/:user", .userOrGuest) { try await set($0.user("user"), false, $0.caller()) }
    }

    /// Looks up users by the beginning of a name, by id, or one by name.
    private func list(_ request: Request) async throws -> Response {
        let viewer = try request.caller().viewer
        if let beginning = request.query("q") {
            let found: [Person] = try await node.people(
                named: beginning, as: "q", for: request.caller(calls: node.callsOfAll).viewer,
                limit: request.query("limit", in: 1...Self.maxFound) ?? 20)
            return .json { $0.value(found) }
        }
        if request.query("ids") != nil {
            let users = try await request.users("ids", atMost: Self.maxListed, at: node)
            let people = try await node.people(users)
            let shown = try await node.visible(users.compactMap { people[$0] }, to: viewer)
            return .json { $0.value(shown) }
        }
        guard let name = request.query("username") else { throw Problem.missing("username") }
        guard UserID(name) == nil, let user = try await node.userID(named: name),
            let person = try await person(user, for: request.caller())
        else {
            throw Problem(.unknownUser)
        }
        return .json { $0.value(person) }
    }

    private func person(_ user: UserID, for caller: Caller) async throws -> Person? {
        try await node.visible(Array(node.people([user]).values), to: caller.viewer).first
    }

    private func blocked(by caller: Caller) async throws -> Response {
        guard let account = try await node.ask(AccountRead(caller.user)) else { throw Problem(.unknownUser) }
        let people = try await node.masked(node.people(account.blocked), for: caller.viewer)
        return await .json(about: 2 + 200 * people.count) { $0.value(account.blocked.compactMap { people[$0] }) }
    }

    /// Changes the account first, which stops first messages and group invitations. Safe to retry after a failure.
    private func set(_ other: UserID, _ isBlocked: Bool, _ caller: Caller) async throws -> Response {
        guard other != caller.user else { throw Problem.invalid("nobody can block themselves") }
        if isBlocked, try await person(other, for: caller) == nil { throw Problem(.unknownUser) }
        try await node.changeAccount(of: caller.user, isBlocked ? .block(other) : .unblock(other))
        try await node.apply(SetBlockedCommand(other, by: caller.user, isBlocked))
        return .object { $0.field("status", isBlocked ? "blocked" : "unblocked") }
    }
}

extension NodeService {
    package func people(named beginning: String, as field: String, for viewer: Viewer, limit: UInt32) async throws
        -> [Person]
    {
        let beginning = beginning.split(separator: " ", omittingEmptySubsequences: true).joined(separator: " ")
        guard beginning.utf8.count <= DisplayName.maxBytes,
            beginning.count >= UserRoutes.minBeginning || SearchPattern(beginning).hasGlyphs
        else {
            throw Problem.invalid(
                "\(field) must have at least \(UserRoutes.minBeginning) letters, and at most \(DisplayName.maxBytes) bytes"
            )
        }
        // Most of those who are found may be hidden from a guest or a customer.
        let wanted = viewer.mayBeRestricted(by: configuration.auth) ? 200 : limit
        let read = FindPeopleRead(named: beginning, for: viewer.user, limit: wanted)
        // An exact match of the username comes first in the results.
        let exact = UsernameRules.userID(of: String(beginning.trimmingPrefix("@")))
        func rank(_ person: Person) -> (Int, String, UserID) {
            (person.user == exact ? 0 : 1, person.name ?? person.username, person.user)
        }
        let found = try await askAll { _ in read }.joined().sorted { rank($0) < rank($1) }
        return try await Array(visible(found, to: viewer).prefix(Int(limit)))
    }
}
