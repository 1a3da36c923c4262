internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostStorage

/// `/users`: public profiles.
struct UserRoutes {
    /// Users per call.
    private static let maxListed = 100
    private static let maxFound: UInt32 = 50
    /// The shortest query. With one letter, a few calls would list everybody. One Chinese character may be a name.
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
        guard beginning.utf8.count <= DisplayName.maxBytes,
            beginning.count >= Self.minBeginning || SearchPattern(beginning).hasGlyphs
        else {
            throw Problem.invalid(
                "q must have at least \(Self.minBeginning) letters, and at most \(DisplayName.maxBytes) bytes")
        }
        let read = FindPeopleRead(named: beginning, for: caller.user, limit: limit)
        // Whoever has exactly this username comes first, however many others match.
        let exact = UsernameRules.userID(of: String(beginning.trimmingPrefix("@")))
        func rank(_ person: Person) -> (Int, String, UserID) {
            (person.user == exact ? 0 : 1, person.name ?? person.username, person.user)
        }
        let found = try await node.askAll { _ in read }.joined().sorted { rank($0) < rank($1) }
        return .json { $0.value(Array(found.prefix(Int(limit)))) }
    }
}
