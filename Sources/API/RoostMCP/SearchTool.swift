internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// The MCP tool `search_messages`, which has the same filters as `/api/search`.
struct SearchTool: Sendable {
    /// The position at which the next page begins. A time alone is not enough: imported messages can have the same
    /// time, and a page may end among them.
    private struct Cursor {
        var before: Int64 = .max
        /// The number of messages sent at `before - 1`, in microseconds, that earlier pages have already shown.
        var shown: Int = 0

        var text: String { shown == 0 ? "\(before)" : "\(before)-\(shown)" }

        static func parse(_ text: String) -> Cursor? {
            let parts = text.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
            guard let before = Int64(parts[0]), let shown = parts.count == 1 ? 0 : UInt16(parts[1]) else { return nil }
            return Cursor(before: before, shown: Int(shown))
        }
    }

    let agent: Agent

    private var node: any NodeService { agent.node }

    func run(_ arguments: JSONBody) async throws -> JSONText {
        let terms = try SearchTerms(arguments)
        let limit = try arguments.limit(atMost: 50, usually: 20)
        let id = try arguments.has("conversation") ? agent.conversation(in: arguments) : nil
        _ = try SearchRoutes.pattern(terms.words, named: "query", mayBeEmpty: terms.hasFilter, at: node)
        let cursor = try arguments.cursor(Cursor.parse) ?? Cursor()
        let senders = try await senders(named: terms.from)
        var read = SearchRead(
            for: terms.words, by: agent.user, in: id, before: min(cursor.before, terms.before ?? .max),
            limit: UInt32(limit + cursor.shown))
        if try id != nil || arguments.optional("open_groups") == true { read.rights = agent.viewer.rights }
        if terms.hasFilter {
            read.filter = SearchFilter(
                sender: senders.first?.user, part: terms.part, mentioned: terms.mentionsUser ? agent.user : nil,
                after: terms.after ?? 0)
        }
        let page = SearchPage.joining(try await search(read), limit: Int(read.limit))
        let found = page.messages.filter { !terms.mentionsUser || !agent.account.blocked.contains($0.sender) }.sorted(
            by: Self.isNewer)
        let skipped = found.prefix(cursor.shown).count { $0.sentAt == cursor.before - 1 }
        let rows = try await TokenBudget.fitting(
            agent.views(of: Array(found.dropFirst(skipped).prefix(limit))).map { $0.row() })
        let shown = found.prefix(skipped + rows.count)
        var next = page.reached.map { Cursor(before: $0) }
        if shown.count < found.count, let time = shown.last?.sentAt {
            next = Cursor(before: time + 1, shown: shown.count { $0.sentAt == time })
        }
        return .object {
            $0.field("from", ifPresent: senders.first?.identity)
            $0.field("messages", rows)
            if let filter = terms.foreignFilter {
                let advice = "Use the arguments conversation, mentions, after and before."
                $0.field("note", "\(filter) is not a filter, and was searched for as a word. " + advice)
            }
            $0.field("next_cursor", ifPresent: next?.text)
            $0.leftOut(
                senders.count > 1 ? "from was taken as a username. Others have such a name too: see find_people." : nil,
                continuation("cursor", next?.text))
        }
    }

    private static func isNewer(_ a: Message, _ b: Message) -> Bool {
        (a.sentAt, a.conversation, a.seq) > (b.sentAt, b.conversation, b.seq)
    }

    private func search(_ read: SearchRead) async throws -> [SearchPage] {
        if read.conversation != nil { return [try await node.ask(read)] }
        // A limited token searches only its own conversations, so that not even a cursor reveals anything of others.
        if let ids = agent.token.conversations {
            return try await concurrently(agent.describe(ids)) { conversation in
                var narrowed = read
                narrowed.conversation = conversation.id
                return try await node.ask(narrowed)
            }
        }
        let all = PartitionSet(count: node.configuration.partitions).all
        let footprint = read.rights == .membership ? await node.footprint(of: agent.user) : all
        return try await node.gather(from: footprint) { _ in read }.whole().map(\.answer)
    }

    /// Resolves the filter `from`. The first person returned is the sender who is meant. Any further people have a name
    /// that begins with that sender's username.
    private func senders(named given: String?) async throws -> [Person] {
        guard let given else { return [] }
        if given == "me" { return [Person(agent.account)] }
        let name = String(given.trimmingPrefix("@"))
        let named: UserID? = try await node.userID(named: name)
        let accounts = try await node.people([named].compactMap { $0 })
        let exact = try await node.visible(Array(accounts.values), to: agent.viewer).first
        func similar() async throws -> [Person] { try await agent.people(named: name, as: "from") }
        // An error of the search by name is ignored: it refuses a very short username, which is still a valid filter.
        if let exact { return [exact] + ((try? await similar()) ?? []).filter { $0.user != exact.user } }
        let candidates = try await similar()
        let namesakes = candidates.filter { $0.isCalled(name) }
        if let only = [namesakes, candidates].first(where: { $0.count == 1 }) {
            try agent.refuseGuest(only[0], namedBy: "from")
            return only
        }
        throw Problem.invalid(
            "from matches \(candidates.isEmpty ? "nobody" : "several people"): give a user_id from find_people")
    }
}
