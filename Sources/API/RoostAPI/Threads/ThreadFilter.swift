internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode

/// Narrows a page of history to one thread, or to the main line, which is the conversation without the replies that
/// appear only in threads.
struct ThreadFilter: Sendable {
    /// The seq of the thread's root (its first message), or nil for the main line.
    private let root: UInt64?

    /// Reads the filter from the request's query. Returns nil if the query has neither `thread` nor `main`.
    init?(_ request: Request, besides only: HistoryFilter?) throws {
        root = try request.query("thread", in: Message.seqs)
        let isMain = try request.flag("main")
        guard isMain || root != nil else { return nil }
        guard !isMain || root == nil, request.query("page") ?? "1" == "1", request.query("seqs") == nil,
            only == nil || only == .mentions || isMain && only == .events
        else {
            throw Problem.invalid(
                "thread and main cannot be combined with each other, page, seqs, pinned, files or pin_changes, "
                    + "nor thread with events")
        }
    }

    /// The seq of the thread's root, or 0 for the main line.
    var line: UInt64 { root ?? 0 }

    func page(_ read: HistoryRead, at node: any NodeService) async throws -> [Message] {
        try await node.ask(ThreadHistoryRead(read, root: root))
    }
}
