internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The route `/api/people`, which lists everybody whom the caller could find by name. It works only if the server has been
/// set up for one company with `roost team setup`, or the operator allows such a list.
struct PeopleListRoute: FeaturePart {
    private static let defaultPage: UInt32 = 50
    /// The most people on one page.
    private static let maxPage: UInt32 = 100

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/people", .user) { try await list($0) }
    }

    private func list(_ request: Request) async throws -> Response {
        if !node.configuration.auth.listsPeople, try await node.team() == nil {
            throw Problem(.notFound, "people_off", "this server lists no people: its operator can set auth.list_people")
        }
        let caller = try request.caller(calls: node.callsOfAll)
        let limit: UInt32 = try request.query("limit", in: 1...Self.maxPage) ?? Self.defaultPage
        // Reading one more person than the page holds shows whether another page follows.
        let user = caller.user
        let found: Gathered<[ListedPerson]> = try await node.mergedPage(
            of: Int(limit) + 1, after: cursor(of: request), sortedBy: { (person: ListedPerson) in person.place },
            read: { ListPeopleRead(for: user, after: $0, limit: $1) })
        let isIncomplete = try request.isIncomplete(found.failure)
        let people = found.value
        let page: ArraySlice<ListedPerson> = people.prefix(Int(limit))
        return .object {
            $0.field("users", page.map { $0.person.current(at: node.wall()) })
            $0.field("next_cursor", people.count > page.count ? page.last?.place.base64URL : nil)
            if isIncomplete { $0.field("incomplete", true) }
        }
    }

    private func cursor(of request: Request) throws(Problem) -> PeoplePlace? {
        guard let text = request.query("cursor"), !text.isEmpty else { return nil }
        guard let place = PeoplePlace(base64URL: text) else {
            throw .invalid("cursor must be the next_cursor of an earlier page")
        }
        return place
    }
}
