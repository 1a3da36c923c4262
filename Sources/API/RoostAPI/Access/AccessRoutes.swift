internal import NIOHTTP1
package import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
package import RoostProtocol

/// Routes that search the directory of open conversations, join such a conversation, and list a conversation's banned
/// and silenced users.
struct AccessRoutes: FeaturePart {
    private static let maxQueryBytes = 256
    private static let maxRestrictionsPage: UInt32 = 1_000

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/directory", .user) { try await directory($0, $0.caller(calls: node.callsOfAll).user) }
        table.get("/api/directory/:id", .user) { request in
            let read = try ListingRead(of: request.id("id"), for: request.caller().user).with(.browse)
            guard let listing = try await node.ask(read) else { throw Problem(.unknownConversation) }
            return .object {
                listing.writeFields(to: &$0)
                $0.field("readable", listing.isBrowsable)
            }
        }
        table.post("/api/conversations/:id/join", .user) {
            let command = try JoinCommand($0.id("id"), as: $0.caller().user)
            try await node.join(command)
            return try await node.answer(command.conversation, for: command.user)
        }
        table.get("/api/conversations/:id/restrictions", .user) { try await restrictions($0, $0.caller().viewer) }
    }

    private func directory(_ request: Request, _ user: UserID) async throws -> Response {
        let text = request.query("q") ?? ""
        guard text.utf8.count <= Self.maxQueryBytes else {
            throw Problem.invalid("q must have at most \(Self.maxQueryBytes) bytes")
        }
        let limit: UInt32 = try request.query("limit", in: 1...UInt32(ReadLimits.conversations)) ?? 50
        let cursor = request.query("cursor") ?? ""
        let after = DirectoryPlace(base64URL: cursor)
        guard cursor.isEmpty || after != nil else { throw Problem.invalid("cursor is not valid") }
        let isClosed = try request.flag("closed")
        if isClosed, await !node.isUpgraded() { throw Problem.unavailable(Rejection.awaitsUpgrade) }
        let found: Gathered<[Listing]> = try await node.mergedPage(
            of: Int(limit), after: after, sortedBy: { (listing: Listing) in listing.place },
            read: { DirectoryRead(named: text, for: user, after: $0, limit: $1, isClosed: isClosed) })
        let page = found.value
        let isIncomplete = try request.isIncomplete(found.failure)
        return .object {
            $0.field("conversations", page)
            $0.field("next_cursor", page.count == Int(limit) ? page.last?.place.base64URL : nil)
            if isIncomplete { $0.field("incomplete", true) }
        }
    }

    private func restrictions(_ request: Request, _ viewer: Viewer) async throws -> Response {
        let limit = try request.query("limit", in: 1...Self.maxRestrictionsPage) ?? Self.maxRestrictionsPage
        let after = try request.query("after", as: UserID.self)
        let read = try RestrictionsRead(of: request.id("id"), for: viewer.user, after: after, limit: limit)
        let page = try await node.ask(read.with(services.rights(of: request)))
        let people = try await node.masked(node.people(page.map(\.user)), for: viewer)
        return .object {
            $0.objects("restrictions", page) { json, restraint in
                people.known(restraint.user).writeFields(to: &json)
                json.field("banned", restraint.isBanned)
                json.field("silenced_until", microseconds: restraint.silencedUntil)
            }
            $0.field("next_cursor", page.count == Int(limit) ? page.last?.user : nil)
        }
    }
}

extension Listing: JSONRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("id", id)
        json.field("type", type.name)
        json.field("name", name)
        json.field("avatar", avatar)
        json.field("description", description)
        json.field("member_count", memberCount)
        if isClosed { json.field("closed", true) }
    }
}
