internal import NIOHTTP1
internal import RoostChat
internal import RoostConfig
internal import RoostHTTPServer
internal import RoostModel
package import RoostNode
internal import RoostProtocol
package import RoostStorageAPI

extension ServerFeature {
    package static let search = ServerFeature(parts: [SearchRoutes.self], readKeys: SearchRoutes.readKeys)
}

/// `/search`: the messages that one may read, by their words.
package struct SearchRoutes: FeaturePart {
    /// Unicode scalars of a query.
    private static let maxLength = 256
    private static let maxWords = 64
    private static let maxFound: UInt32 = 50
    /// The fewest messages that a partition is asked for.
    private static let minShare: UInt32 = 5

    package let services: Services

    package init(services: Services) { self.services = services }

    static func readKeys(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        config.searches = try root.take("search")?.equals("on", or: "off") ?? config.searches
    }

    package func add(to table: RouteTable) {
        table.get("/api/search", .userOrGuest) { try await search($0, $0.caller()) }
    }

    private func search(_ request: Request, _ caller: Caller) async throws -> Response {
        let filter: SearchFilter? = try await filter(of: request, for: caller.user)
        guard let text = request.query("q") ?? filter.map({ _ in "" }) else { throw Problem.missing("q") }
        let pattern: SearchPattern = try Self.pattern(text, named: "q", mayBeEmpty: filter != nil, at: node)
        let limit = try request.query("limit", in: 1...Self.maxFound) ?? 20
        var read = SearchRead(
            for: text, by: caller.user, in: try request.query("conversation_id", as: ConversationID.self),
            before: try min(request.query("cursor", in: 1...Int64.max) ?? .max, time("before", in: request) ?? .max),
            limit: limit)
        read.filter = filter
        let scope = request.query("scope") ?? "own"
        guard scope == "own" || scope == "open" else { throw Problem.invalid("scope must be own or open") }
        if scope == "open" || read.conversation != nil { read.rights = caller.viewer.rights }
        let coversOpenGroups = read.conversation == nil && read.rights != .membership
        let blocked: [UserID] =
            filter?.mentioned == nil ? [] : try await node.ask(AccountRead(caller.user))?.blocked ?? []
        let footprint = try await coversOpenGroups ? request.allPartitions(at: node) : request.footprint(at: node)
        let named = read.request.partition(count: node.configuration.partitions)
        // Every partition has open groups, so a small share from each usually fills the page.
        if coversOpenGroups { read.limit = min(limit, max(Self.minShare, 3 * limit / UInt32(max(footprint.count, 1)))) }
        var pages = await node.gather(from: named.map { [$0] } ?? footprint) { [read] _ in read }
        var page = SearchPage.joining(pages.value.map(\.answer), limit: Int(limit))
        if read.limit < limit, page.reached != nil, page.messages.count < limit {
            read.limit = limit
            pages = await node.gather(from: footprint) { [read] _ in read }
            page = SearchPage.joining(pages.value.map(\.answer), limit: Int(limit))
        }
        // Until all nodes are upgraded, only the user's own conversations are searched.
        let lacksOpenGroups = coversOpenGroups ? await !node.isUpgraded() : false
        let isIncomplete = try request.isIncomplete(pages.failure ?? (lacksOpenGroups ? .unavailable : nil))
        return .object {
            $0.objects("messages", page.messages.filter { !blocked.contains($0.sender) }) { json, message in
                message.writeFields(to: &json)
                json.field("excerpt", pattern.excerpt(of: message))
            }
            $0.field("next_cursor", page.reached.map(String.init))
            if isIncomplete { $0.field("incomplete", true) }
        }
    }

    package static func pattern(_ text: String, named name: String, mayBeEmpty: Bool = false, at node: any NodeService)
        throws
        -> SearchPattern
    {
        guard node.configuration.searches else {
            throw Problem(.notFound, "search_off", "this cluster does not index messages")
        }
        let pattern = SearchPattern(text.unicodeScalars.count <= Self.maxLength ? text : "", asWritten: true)
        guard (1...Self.maxWords).contains(pattern.termCount) || text.isEmpty && mayBeEmpty else {
            throw Problem.invalid(
                "\(name) must have 1 to \(Self.maxWords) words in at most \(Self.maxLength) characters")
        }
        return pattern
    }

    /// Nil if the query has none of the filters.
    private func filter(of request: Request, for user: UserID) async throws -> SearchFilter? {
        let (from, has): (String, String) = (request.query("from") ?? "", request.query("has") ?? "")
        let sender: UserID? = try await node.userID(named: String(from.trimmingPrefix("@")))
        let filter = try SearchFilter(
            sender: sender, part: SearchFilter.Part(name: has),
            mentioned: request.flag("mentions") ? user : nil, after: time("after", in: request) ?? 0)
        guard from.isEmpty || filter.sender != nil else {
            throw Problem.invalid("from must be a user's id or username")
        }
        guard has.isEmpty || filter.part != nil else { throw Problem.invalid("has must be file, link or poll") }
        return filter != SearchFilter() || ["before", "after"].contains { request.query($0)?.isEmpty == false }
            ? filter : nil
    }

    private func time(_ name: String, in request: Request) throws(Problem) -> Int64? {
        guard let text = request.query(name), !text.isEmpty else { return nil }
        guard let seconds = Double(text), (0..<1e11).contains(seconds) else {
            throw .invalid("\(name) must be UNIX seconds")
        }
        return Timestamps.microseconds(seconds)
    }
}
