internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let threads: ServerFeature = ServerFeature(
        parts: [ThreadRoutes.self],
        imports: { $0.as(ImportFollowsCommand.self) != nil || $0.as(MarkThreadsCommand.self) != nil })
}

/// Lists threads, and changes who follows them. Replies and their read marks are sent over the WebSocket.
struct ThreadRoutes: FeaturePart {
    private static let pageSizes: ClosedRange<UInt32> = 1...50

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/threads", .userOrGuest) { try await list($0) }
        table.post("/api/threads/read", .userOrGuest) { try await markAllRead($0) }
        table.get("/api/conversations/:id/threads/:seq", .userOrGuest) {
            try await thread(root(in: $0).with($0.caller().viewer.rights))
        }
        table.put("/api/conversations/:id/threads/:seq/me", .userOrGuest) { try await follow($0) }
    }

    private func root(in request: Request) throws -> ThreadRootRead {
        try ThreadRootRead(conversation: request.id("id"), seq: request.seq("seq"), user: request.caller().user)
    }

    private func thread(_ root: ThreadRootRead) async throws -> Response {
        var thread: MemberThread = try await node.ask(ThreadRead(root))
        if let blocked = try await blocked(by: root.user, ifMentionedIn: [thread]) {
            thread = try await node.ask(ThreadRead(root, blocked: blocked))
        }
        return .object { [thread] in thread.writeFields(to: &$0) }
    }

    private func follow(_ request: Request) async throws -> Response {
        var root: ThreadRootRead = try root(in: request)
        let isFollowing: Bool = try request.json().required("following")
        root.seq = try await node.ask(root).root
        try await node.apply(
            FollowThreadCommand(
                conversation: root.conversation, root: root.seq, user: root.user, isFollowing: isFollowing))
        return try await thread(root)
    }

    private func list(_ request: Request) async throws -> Response {
        let after: ThreadPlace? = try request.query("cursor").flatMap {
            guard !$0.isEmpty else { return nil }
            guard let place = ThreadPlace(base64URL: $0) else {
                throw Problem.invalid("cursor must be a next_cursor of this call")
            }
            return place
        }
        var read = try ThreadsRead(
            user: request.caller().user, after: after, limit: request.query("limit", in: Self.pageSizes) ?? 20,
            onlyUnread: request.flag("unread"), withRoots: true)
        let partitions = try await request.footprint(at: node)
        var found: Gathered<ThreadPage> = await page(read, from: partitions)
        if let blocked = try await blocked(by: read.user, ifMentionedIn: found.value.threads) {
            read.blocked = blocked
            found = await page(read, from: partitions)
        }
        let page: ThreadPage = found.value
        let isIncomplete = try request.isIncomplete(found.failure)
        return .object {
            $0.objects("threads", page.threads) { $1.writeFields(to: &$0) }
            $0.field("next_cursor", page.hasMore ? page.threads.last?.place.base64URL : nil)
            if isIncomplete { $0.field("incomplete", true) }
        }
    }

    private func markAllRead(_ request: Request) async throws -> Response {
        let user = try request.caller().user
        let partitions = try await request.footprint(at: node)
        var read = ThreadsRead(
            user: user, after: nil, limit: ThreadsRead.maxThreads, onlyUnread: true, withRoots: false)
        while true {
            try Task.checkCancellation()
            let found: Gathered<ThreadPage> = await page(read, from: partitions)
            let ends: [ConversationID: UInt64] = Dictionary(
                found.value.threads.map { ($0.conversation, $0.replies?.lastSeq ?? 0) }, uniquingKeysWith: max)
            let marks: [ThreadMark] = ends.map {
                ThreadMark(user: user, conversation: $0, root: ThreadFollow.allThreads, seq: $1)
            }
            let commands: [MarkThreadsCommand] = MarkThreadsCommand.batches(
                of: marks, partitions: node.configuration.partitions)
            _ = try await concurrently(commands) { try await node.apply($0) }
            guard try found.whole().hasMore, let last = found.value.threads.last else { break }
            read.after = last.place
        }
        return .object { $0.field("status", "read") }
    }

    private func page(_ read: ThreadsRead, from partitions: [PartitionID]) async -> Gathered<ThreadPage> {
        await node.gather(from: partitions) { _ in read }.map {
            ThreadPage.joining($0.map(\.answer), limit: Int(read.limit))
        }
    }

    /// Returns the users whom `user` has blocked, because their mentions must not be counted. Returns nil if there are
    /// none, or if the threads have no mentions.
    private func blocked(by user: UserID, ifMentionedIn threads: [MemberThread]) async throws -> [UserID]? {
        guard threads.contains(where: { $0.mentions > 0 }) else { return nil }
        return try await node.ask(AccountRead(user)).flatMap { $0.blocked.isEmpty ? nil : $0.blocked }
    }
}

extension MemberThread {
    func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        json.object("root") {
            if let root {
                root.writeFields(to: &$0)
            } else {
                $0.field("conversation_id", conversation)
                $0.field("seq", seq)
                $0.field("unavailable", true)
            }
            // The summary of the replies is normally part of the root message. It is added here if the root lacks it,
            // as when the root is unavailable.
            if root?.details?.replies == nil { $0.field("replies", ifPresent: replies) }
        }
        json.field("following", isFollowing ?? false)
        json.field("read_seq", readSeq)
        json.field("unread", unread)
        json.field("mentions", mentions)
    }
}
