internal import NIOHTTP1
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostStorage

/// `/search`: one's own messages by their words.
struct SearchRoutes {
    private static let maxBytes = 256
    private static let maxWords = 16
    private static let maxFound: UInt32 = 50

    let node: any NodeService

    func add(to table: RouteTable) {
        table.get("/api/search") { request, context in
            try await search(request, context.caller(calls: node.callsOfAll))
        }
    }

    private func search(_ request: Request, _ caller: Caller) async throws -> Response {
        guard node.configuration.searches else {
            throw Problem(.notFound, "search_off", "this cluster does not index messages")
        }
        guard let text = request.query("q") else { throw Problem.missing("q") }
        guard text.utf8.count <= Self.maxBytes, (1...Self.maxWords).contains(SearchWords.of(text).count) else {
            throw Problem.invalid("q must have 1 to \(Self.maxWords) words in at most \(Self.maxBytes) bytes")
        }
        let limit = try request.query("limit", in: 1...Self.maxFound) ?? 20
        let read = SearchRead(
            for: text, by: caller.user, in: try request.id("conversation_id", ConversationID.self),
            before: try request.query("cursor", in: 1...Int64.max) ?? .max, limit: limit)
        let pages = read.conversation == nil ? try await node.askAll { _ in read } : [try await node.ask(read)]
        let page = Self.merge(pages, limit: Int(limit))
        return .object {
            $0.field("messages", page.messages)
            $0.field("next_cursor", page.reached.map(String.init))
        }
    }

    /// Goes back only as far as every partition has searched, or the results would have gaps.
    private static func merge(_ pages: [SearchPage], limit: Int) -> SearchPage {
        var reached = pages.compactMap(\.reached).max()
        let found = pages.flatMap(\.messages).sorted { $0.sentAt > $1.sentAt }
        if found.count > limit { reached = max(reached ?? 0, found[limit - 1].sentAt) }
        return SearchPage(messages: found.filter { $0.sentAt >= reached ?? 0 }, reached: reached)
    }
}
