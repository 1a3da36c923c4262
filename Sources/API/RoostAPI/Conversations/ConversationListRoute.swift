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
        request.limits?.charge(page.user, calls: found.value.memberCount / Self.membersPerRequest)
        let isIncomplete = try request.isIncomplete(found.failure)
        return await .json(about: found.value.estimatedJSONBytes) { json in
            json.object {
                $0.page(of: found.value, limit: page.limit, isFirst: isFirst, hasSince: given != nil, notify: notify)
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

extension ShownList {
    var memberCount: Int { list.conversations.reduce(0) { $0 + $1.members.count } }

    var estimatedJSONBytes: Int {
        list.conversations.reduce(1_024 + 200 * memberCount) {
            $0 + 400 + ($1.reading?.lastMessage?.estimatedJSONBytes ?? 0)
        }
    }
}

extension JSONText {
    /// Writes the fields of a page of the list.
    /// - Parameters:
    ///   - hasSince: whether the client has asked for changes.
    ///   - notify: the notification level of the user's account, if it is known.
    mutating func page(of shown: ShownList, limit: UInt32, isFirst: Bool, hasSince: Bool, notify: NotifyLevel?) {
        let list = shown.list
        let next: String? = list.nextCursor(limit: limit)
        rows(of: shown)
        if hasSince { array("removed", list.removed) { $0.value($1) } }
        field("next_cursor", next.map { list.isWhole ? $0 : ConversationListRoute.changesPrefix + $0 })
        guard isFirst else { return }
        field("state", list.state.base64URL)
        field("notify", ifPresent: notify?.name)
        if hasSince, list.isWhole { field("reset", true) }
    }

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
        guard let state = ListState(base64URL: text) else { throw .invalid(ListState.complaint) }
        return state
    }
}

extension ConversationList {
    package func nextCursor(limit: UInt32) -> String? { places.count == Int(limit) ? places.last?.base64URL : nil }
}
