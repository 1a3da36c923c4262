internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// The MCP tool `catch_up`, which returns the conversations and followed threads that have unread messages, each with
/// its latest unread messages.
struct CatchUpTool {
    /// The most conversations that are checked in each partition, beginning with the most recently active.
    private static let maxConversations: Int = 500
    /// The most pages of unread threads that are read in each partition.
    private static let maxThreadPages: Int = 5
    /// The number of messages in one page of the result, which is divided among the page's conversations and threads.
    private static let maxMessages: Int = 30
    private static let textBudget: Int = 600

    let agent: Agent

    func run(_ arguments: JSONBody) async throws -> JSONText {
        let after = try arguments.cursor(UnreadEntry.Position.init(cursor:))
        let limit = try arguments.limit(atMost: 20, usually: 10)
        let (all, isComplete) = try await entries()
        let rest = all.filter { entry in after.map { $0 < entry.position } ?? true }.sorted {
            $0.position < $1.position
        }
        let page = rest.prefix(limit)
        let rows = try await TokenBudget.fitting(
            concurrently(page, width: 4) { try await row(of: $0, limit: max(3, Self.maxMessages / page.count)) })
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
                    ? nil : "Some chats or threads were not checked: see list_conversations.",
                continuation("cursor", next))
        }
    }

    private func entries() async throws -> (entries: [UnreadEntry], isComplete: Bool) {
        let (all, isComplete) = try await conversations()
        let listed = all.filter(\.isListed)
        let now = agent.node.wall()
        let read = ThreadsRead(
            user: agent.user, after: nil, limit: ThreadsRead.maxThreads, onlyUnread: true, withRoots: false,
            blocked: agent.account.blocked)
        let withThreads = listed.filter { $0.reading?.details?.threads.unread.messages != 0 }
        let pages: [ThreadPage] = try await agent.node.byPartition(withThreads, of: \.id.uuid) { _, partition in
            [try await self.threads(read, in: partition)]
        }
        let threads = Dictionary(grouping: pages.flatMap(\.threads), by: \.conversation)
        var entries = listed.map { UnreadEntry($0, thread: nil, now: now) }
        // The pages may also contain threads of conversations that the token does not open. This loop never looks those
        // threads up, so they stay hidden.
        for conversation in withThreads {
            entries += threads[conversation.id, default: []].map { UnreadEntry(conversation, thread: $0, now: now) }
        }
        let isCounted = listed.allSatisfy { $0.reading != nil } && !pages.contains(where: \.hasMore)
        return (entries.filter { $0.unread > 0 }, isComplete && isCounted)
    }

    private func threads(_ first: ThreadsRead, in partition: PartitionID) async throws -> ThreadPage {
        var read = first
        var all = try await agent.node.ask(first, of: partition)
        for _ in 1..<Self.maxThreadPages where all.hasMore {
            read.after = all.threads.last?.place
            let page = try await agent.node.ask(read, of: partition)
            all.threads += page.threads
            all.hasMore = page.hasMore
        }
        return all
    }

    /// Returns the conversations that the token opens, read partition by partition. The user's sorted list is not used,
    /// because it would ask every partition for each page, and load the profiles of all members.
    private func conversations() async throws -> (all: [ConversationSnapshot], isComplete: Bool) {
        if let ids = agent.token.conversations { return (try await agent.describe(ids), true) }
        // Only a few reads run at once, so that none times out while it waits for the others.
        let shares = try await concurrently(agent.node.footprint(of: agent.user), width: 2) {
            try await conversations(in: $0)
        }
        return (shares.flatMap { $0.all }, shares.allSatisfy { $0.isComplete })
    }

    private func conversations(in partition: PartitionID) async throws -> (
        all: [ConversationSnapshot], isComplete: Bool
    ) {
        var list = ConversationListRead(of: agent.user, after: nil, limit: UInt32(ReadLimits.conversations))
        var found: [ConversationSnapshot] = []
        for _ in 0..<Self.maxConversations / ReadLimits.conversations {
            let places = try await agent.node.ask(list, of: partition)
            let ids = places.map(\.conversation)
            // The lean read, which leaves out most members, would count mentions by blocked users. So it is used only
            // if the user has blocked nobody.
            if agent.account.blocked.isEmpty {
                found += try await agent.node.ask(
                    LeanConversationsRead(ConversationsRead(ids, for: agent.user)), of: partition)
            } else {
                found += try await agent.describe(ids)
            }
            if places.count < ReadLimits.conversations { return (found, true) }
            list.after = places.last
        }
        return (found, false)
    }

    private func row(of entry: UnreadEntry, limit: Int) async throws -> JSONText {
        var root: Message?
        if let seq = entry.thread { root = try await agent.message(seq, in: entry.conversation) }
        let found = try await messages(of: entry, limit: limit) + [root].compactMap { $0 }
        var rows = try await agent.views(of: found, in: entry.snapshot).map { $0.row(textBudget: Self.textBudget) }
        let rootRow = root == nil ? nil : rows.popLast()
        rows = TokenBudget.fitting(rows, in: TokenBudget.message)
        let thread = entry.thread.map { "thread=\($0) and " } ?? ""
        return .object {
            $0.field("conversation", entry.conversation)
            $0.field("thread", ifPresent: entry.thread)
            $0.field("root", ifPresent: rootRow)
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

    /// Returns the unread mentions, followed by the other unread messages. Each part is sorted newest first.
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
