internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// `catch_up` returns the conversations and followed threads that have unread messages, with the latest of those.
struct CatchUpTool {
    /// It looks at this many of the most recently active conversations.
    private static let maxConversations: Int = 2_000
    /// The entries of a page share this many messages.
    private static let maxMessages: Int = 30
    private static let textBudget: Int = 600

    let agent: Agent

    func run(_ arguments: JSONBody) async throws -> JSONText {
        let (after, limit) = try (arguments.cursor(UnreadEntry.Position.init(cursor:)), arguments.limit(atMost: 20))
        let (all, isComplete) = try await entries()
        let rest = all.filter { entry in after.map { $0 < entry.position } ?? true }.sorted {
            $0.position < $1.position
        }
        let page = rest.prefix(limit)
        var (rows, left): ([JSONText], Int) = ([], TokenBudget.page)
        for entry in page {
            let row = try await row(of: entry, limit: max(3, Self.maxMessages / page.count))
            left -= TokenBudget.cost(of: row)
            if left < 0, !rows.isEmpty { break }
            rows.append(row)
        }
        let next = rows.count < rest.count ? rest[rows.count - 1].position.cursor : nil
        return .object {
            $0.field("user", Person(agent.account).identity)
            $0.field("now", Timestamps.rfc3339(agent.node.wall()))
            $0.field("total", all.count)
            $0.field("total_with_mentions", all.count { $0.mentions > 0 })
            $0.field("waiting", rows)
            $0.field("next_cursor", ifPresent: next)
            $0.leftOut(
                isComplete
                    ? nil : "The least recently active chats or threads were not checked: see list_conversations.",
                continuation("cursor", next))
        }
    }

    private func entries() async throws -> (entries: [UnreadEntry], isComplete: Bool) {
        var (conversations, next): ([ConversationID: ConversationSnapshot], ConversationPlace?) = ([:], nil)
        for _ in 0..<Self.maxConversations / ReadLimits.conversations {
            let found = try await agent.conversations(after: next, limit: ReadLimits.conversations)
            for each in found.page where each.isListed { conversations[each.id] = each }
            next = found.next
            if next == nil { break }
        }
        let read = ThreadsRead(
            user: agent.user, after: nil, limit: ThreadsRead.maxThreads, onlyUnread: true, withRoots: false,
            blocked: agent.account.blocked)
        let pages = try await agent.node.gather(from: agent.node.footprint(of: agent.user)) { _ in read }.whole().map(
            \.answer)
        let now = agent.node.wall()
        // This drops the threads of conversations that the token does not open.
        let threads = pages.flatMap(\.threads).compactMap { thread in
            conversations[thread.conversation].map { UnreadEntry($0, thread: thread, now: now) }
        }
        let entries = conversations.values.map { UnreadEntry($0, thread: nil, now: now) } + threads
        return (entries.filter { $0.unread > 0 }, next == nil && !pages.contains(where: \.hasMore))
    }

    private func row(of entry: UnreadEntry, limit: Int) async throws -> JSONText {
        let views = try await agent.views(of: messages(of: entry, limit: limit))
        let rows = TokenBudget.fitting(views.map { $0.row(textBudget: Self.textBudget) }, in: TokenBudget.message)
        let thread = entry.thread.map { "thread=\($0) and " } ?? ""
        return .object {
            $0.field("conversation", entry.conversation)
            $0.field("thread", ifPresent: entry.thread)
            $0.field("unread", entry.unread)
            $0.field("mentions", entry.mentions)
            $0.field("read_seq", entry.readSeq)
            if entry.isMuted { $0.field("muted", true) }
            $0.field("messages", rows)
            $0.leftOut(
                rows.count < entry.unread
                    ? "For all that is unread here, call read_messages with \(thread)after=\(entry.readSeq)" : nil)
        }
    }

    /// The unread mentions, followed by the other unread messages. Both are newest first.
    private func messages(of entry: UnreadEntry, limit: Int) async throws -> [Message] {
        let latest = HistoryRead(
            of: entry.conversation, for: agent.user, before: UInt64(Int64.max), after: nil, limit: UInt32(limit))
        var mentions: [Message] = []
        if entry.mentions > 0 {
            mentions = try await agent.node.ask(
                MentionsRead(latest, line: entry.thread ?? 0, blocked: agent.account.blocked))
        }
        let others = try await agent.node.ask(ThreadHistoryRead(latest, root: entry.thread)).filter { message in
            (message.sender != agent.user || entry.isAlone) && message.state?.isDeleted != true
                && !mentions.contains { $0.seq == message.seq }
        }
        return Array((mentions + others).filter { $0.seq > entry.readSeq }.prefix(limit))
    }
}
