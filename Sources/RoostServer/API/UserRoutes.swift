internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/users`: public profiles.
struct UserRoutes {
    /// Users per call.
    private static let maxListed = 100
    private static let maxFound: UInt32 = 50
    /// The shortest query. With one character, a few calls would list everybody.
    private static let minBeginning = 2

    let node: any NodeService

    func add(to table: RouteTable) {
        table.get("/api/users") { request, context in
            if let beginning = request.query("q") {
                return try await find(beginning, request, context.caller(calls: node.callsOfAll))
            }
            return try await list(request)
        }
    }

    /// Looks up one user by name, or several by id.
    private func list(_ request: Request) async throws -> Response {
        if request.query("ids") != nil {
            let users = try request.users("ids", atMost: Self.maxListed)
            let people = try await node.people(users)
            return .json { $0.value(users.compactMap { people[$0] }) }
        }
        guard let name = request.query("username") else { throw Problem.missing("username") }
        guard let user = UsernameRules.userID(of: name), let person = try await node.people([user])[user] else {
            throw Problem(.unknownUser)
        }
        return .json { $0.value(person) }
    }

    private func find(_ beginning: String, _ request: Request, _ caller: Caller) async throws -> Response {
        let limit = try request.query("limit", in: 1...Self.maxFound) ?? 20
        let beginning = beginning.split(separator: " ", omittingEmptySubsequences: true).joined(separator: " ")
        guard beginning.count >= Self.minBeginning, beginning.utf8.count <= UsernameRules.maxBytes else {
            throw Problem.invalid("q must have at least \(Self.minBeginning) characters")
        }
        let read = FindPeopleRead(named: beginning, for: caller.user, limit: limit)
        let found = try await node.askAll { _ in read }.joined().sorted {
            ($0.name ?? $0.username, $0.user) < ($1.name ?? $1.username, $1.user)
        }
        return .json { $0.value(Array(found.prefix(Int(limit)))) }
    }
}
