internal import NIOCore
package import RoostChat
package import RoostCore
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostStorageAPI

/// The route `GET /api/conversations`, which returns a page of the caller's conversations, or only of those that have
/// changed. The most recently active conversation comes first.
struct ConversationListRoute: FeaturePart {
    /// This many members in a response count as one more request against the rate limit.
    private static let membersPerRequest: Int = 32
    /// This many conversations whose names a search compares count as one more request against the rate limit.
    private static let namesPerRequest: Int = 256
    /// The prefix of a cursor that continues a list of changed conversations. Any other cursor continues the whole
    /// list.
    fileprivate static let changesPrefix: String = "~"

    let services: Services

    func add(to table: RouteTable) { table.get("/api/conversations", .userOrGuest, .light) { try await list($0) } }

    private func list(_ request: Request) async throws -> Response {
        var page = try request.conversationPage(of: request.caller().user)
        let onlyPinned = try request.flag("pinned")
        let isLean = try request.flag("lean")
        if onlyPinned { page.isPinned = true }
        if let text = request.query("q"), !text.isEmpty {
            return try await offLoop { [page] in try await find(text, from: page, isLean: isLean, request) }
        }
        let given = try request.listState()
        let isFirst = page.after == nil
        let wantsChanges = isFirst || request.query("cursor")?.hasPrefix(Self.changesPrefix) == true
        let (footprint, notify) = try await request.footprintAndLevel(at: node)
        let found: Gathered<ShownList> = await node.show(
            page, in: footprint, since: wantsChanges ? given : nil, isLean: isLean)
        let list = found.value.list
        let members = list.conversations.reduce(0) { $0 + $1.members.count }
        request.limits?.charge(page.user, calls: members / Self.membersPerRequest)
        let isIncomplete = try request.isIncomplete(found.failure)
        let next: String? = list.nextCursor(after: page).map { list.isWhole ? $0 : Self.changesPrefix + $0 }
        let bytes: Int = list.conversations.reduce(1_024 + 200 * members) {
            $0 + 400 + ($1.reading?.lastMessage?.estimatedJSONBytes ?? 0)
        }
        return await .json(about: bytes) { json in
            json.object {
                $0.rows(of: found.value)
                if given != nil { $0.array("removed", list.removed) { $0.value($1) } }
                $0.field("next_cursor", next)
                if isFirst { $0.field("state", list.state.base64URL) }
                if isFirst { $0.field("notify", ifPresent: notify?.name) }
                if isFirst, given != nil, list.isWhole { $0.field("reset", true) }
                if isIncomplete { $0.field("incomplete", true) }
            }
        }
    }

    private func find(_ text: String, from page: ConversationListRead, isLean: Bool, _ request: Request) async throws
        -> Response
    {
        guard text.utf8.count <= DisplayName.maxBytes, request.query("since") == nil else {
            throw Problem.invalid("q must have at most \(DisplayName.maxBytes) bytes, and does not go with since")
        }
        let pattern = SearchPattern(text)
        let footprint = try await request.footprint(at: node)
        let hasWords = pattern.termCount > 0
        let found = await node.find(page, in: footprint, isLean: isLean) { names in
            hasWords ? pattern.matches(names) : names.contains { $0.contains(text) }
        }
        request.limits?.charge(page.user, calls: found.value.examined / Self.namesPerRequest)
        let isIncomplete = try request.isIncomplete(found.failure)
        return .object {
            $0.rows(of: found.value.shown)
            $0.field("next_cursor", found.value.next?.base64URL)
            if isIncomplete { $0.field("incomplete", true) }
        }
    }
}

extension JSONText {
    fileprivate mutating func rows(of shown: ShownList) {
        let list = shown.list
        array("conversations", list.conversations) { $0.conversation($1, shown.people, hasProfiles: !list.isLean) }
        guard list.isLean else { return }
        array("people", shown.people.values.sorted { $0.user < $1.user }) { json, person in
            json.object { person.writeFields(to: &$0) }
        }
    }
}

extension Request {
    /// Returns the read for the page of the user's conversations that the query's `limit` and `cursor` ask for.
    package func conversationPage(of user: UserID) throws(Problem) -> ConversationListRead {
        let limit: UInt32 = try query("limit", in: 1...UInt32(ReadLimits.conversations)) ?? 50
        let cursor = query("cursor") ?? ""
        let place: ConversationPlace? =
            cursor.isEmpty || cursor.utf8.count > 64
            ? nil : ConversationPlace(base64URL: String(cursor.trimmingPrefix(ConversationListRoute.changesPrefix)))
        guard cursor.isEmpty || place != nil else { throw .invalid("cursor is not valid") }
        return ConversationListRead(of: user, after: place, limit: limit)
    }

    fileprivate func listState() throws(Problem) -> ListState? {
        guard let text = query("since") else { return nil }
        guard let state = ListState(base64URL: text) else {
            throw .invalid("since is not a state: pass the state of an earlier list unchanged, or leave since out")
        }
        return state
    }
}

extension ConversationList {
    package func nextCursor(after page: ConversationListRead) -> String? {
        places.count == Int(page.limit) ? places.last?.base64URL : nil
    }
}
