internal import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostStorageAPI

/// `GET /conversations`: a page of the caller's list, or of what has changed in it, most recently active first.
struct ConversationListRoute: FeaturePart {
    /// This many members in a list count as one more call.
    private static let membersPerCall: Int = 32
    /// So do this many conversations whose names a search compares.
    private static let namesPerCall: Int = 256
    /// The cursor of a page of changes begins with this. Any other cursor continues the whole list.
    fileprivate static let changesPrefix: String = "~"

    let services: Services

    func add(to table: RouteTable) { table.get("/api/conversations", .userOrGuest, .light) { try await list($0) } }

    private func list(_ request: Request) async throws -> Response {
        var page: ConversationListRead = try request.conversationPage(of: request.caller().user)
        let (onlyPinned, isLean) = try (request.flag("pinned"), request.flag("lean"))
        if onlyPinned { page.isPinned = true }
        if let text = request.query("q"), !text.isEmpty {
            return try await offLoop { [page] in try await find(text, from: page, isLean: isLean, request) }
        }
        let given: ListState? = try request.listState()
        let isFirst = page.after == nil
        let wantsChanges = isFirst || request.query("cursor")?.hasPrefix(Self.changesPrefix) == true
        let (footprint, notify) = try await request.footprintAndLevel(at: node)
        let found: Gathered<ShownList> = await node.show(
            page, in: footprint, since: wantsChanges ? given : nil, isLean: isLean)
        let list: ConversationList = found.value.list
        let members: Int = list.conversations.reduce(0) { $0 + $1.members.count }
        request.limits?.charge(page.user, calls: members / Self.membersPerCall)
        let isIncomplete: Bool = try request.isIncomplete(found.failure)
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
        request.limits?.charge(page.user, calls: found.value.examined / Self.namesPerCall)
        let isIncomplete: Bool = try request.isIncomplete(found.failure)
        return .object {
            $0.rows(of: found.value.shown)
            $0.field("next_cursor", found.value.next?.base64URL)
            if isIncomplete { $0.field("incomplete", true) }
        }
    }
}

extension JSONText {
    fileprivate mutating func rows(of shown: ShownList) {
        let list: ConversationList = shown.list
        array("conversations", list.conversations) { $0.conversation($1, shown.people, hasProfiles: !list.isLean) }
        guard list.isLean else { return }
        array("people", shown.people.values.sorted { $0.user < $1.user }) { json, person in
            json.object { person.writeFields(to: &$0) }
        }
    }
}

extension Request {
    /// The page of the user's list that the query's `limit` and `cursor` ask for.
    package func conversationPage(of user: UserID) throws(Problem) -> ConversationListRead {
        let limit: UInt32 = try query("limit", in: 1...UInt32(ReadLimits.conversations)) ?? 50
        let cursor: String = query("cursor") ?? ""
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
