internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The MCP tool `read_messages`, which returns a page of messages from a conversation or from a thread.
struct HistoryTool {
    private static let pageSize: Int = 50

    let agent: Agent

    func run(_ arguments: JSONBody) async throws -> JSONText {
        let id = try agent.conversation(in: arguments)
        let limit = try arguments.limit(atMost: Self.pageSize)
        let before = try arguments.seq("before")
        let after = try arguments.seq("after", from: 0)
        guard before == nil || after == nil else { throw Problem.invalid("before and after cannot be combined") }
        let (thread, root) = try await thread(of: arguments.seq("thread"), in: id)
        let isBackward = after == nil
        func read(from seq: UInt64, limit: Int) async throws -> [Message] {
            let page = HistoryRead(
                of: id, for: agent.user, before: isBackward ? seq : nil, after: isBackward ? nil : seq,
                limit: UInt32(limit))
            return try await agent.node.ask(ThreadHistoryRead(page, root: thread).with(agent.viewer.rights))
        }

        if thread != nil, root == nil, try await read(from: isBackward ? UInt64(Int64.max) : 0, limit: 1).isEmpty {
            throw Problem.invalid("thread is not the seq of a message that the user can read in this conversation")
        }
        let found = try await read(from: after ?? before ?? UInt64(Int64.max), limit: limit)
        var rows = try await agent.views(of: found + [root].compactMap { $0 }).map { $0.row() }
        var rootRow = root == nil ? nil : rows.popLast()
        rows = TokenBudget.fitting(rows, in: TokenBudget.page - (rootRow.map(TokenBudget.cost) ?? 0))
        var next = found.prefix(rows.count).last?.seq
        if let last = next, rows.count == found.count, try await read(from: last, limit: 1).isEmpty { next = nil }
        // The thread's root joins the list of messages only on the page that reaches the thread's beginning. Programs
        // page backward from the list's first message, so they would otherwise skip the replies in between.
        if isBackward, next == nil, rows.count < limit, let thread, thread < before ?? .max, let row = rootRow.take() {
            rows.append(row)
        }
        let direction = isBackward ? "before" : "after"
        return .object {
            $0.field("thread", ifPresent: thread)
            $0.field("root", ifPresent: rootRow)
            $0.field("messages", isBackward ? Array(rows.reversed()) : rows)
            $0.field("next_" + direction, ifPresent: next)
            $0.leftOut(
                thread != nil && root == nil
                    ? "The thread's first message is gone, or the user cannot read it." : nil,
                continuation(direction, next))
        }
    }

    /// Returns the seq of the thread's root, and the root itself if the user can read it. `seq` may name the root or
    /// any reply in the thread.
    private func thread(of seq: UInt64?, in id: ConversationID) async throws -> (seq: UInt64?, root: Message?) {
        guard let seq else { return (nil, nil) }
        let named = try await agent.message(seq, in: id)
        guard let root = named?.details?.thread?.root else { return (seq, named) }
        return (root, try await agent.message(root, in: id))
    }
}
