internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/sync`: what a user missed, over all conversations.
struct SyncRoutes: FeaturePart {
    private static let defaultLimit: UInt32 = 500
    private static let maxLimit: UInt32 = 1_000
    private static let maxConversations = 1_000
    /// Limits for one call: reads, and bytes of content.
    private static let maxSteps = 64
    private static let maxBytes = 1 << 20

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/sync", .userOrGuest) { try await sync($0, $0.caller()) }
    }

    private func sync(_ request: Request, _ caller: Caller) async throws -> Response {
        if let text = request.query("user_id") {
            guard let user = try await node.userID(named: text) else {
                throw Problem.invalid("user_id must be a user's id or username")
            }
            guard user == caller.user else { throw Problem.forbidden("you can sync only your own messages") }
        }
        let limit: UInt32 = try request.query("limit", in: 1...Self.maxLimit) ?? Self.defaultLimit
        let since = try Self.since(request.query("since"))
        let conversations = try request.ids("conversations", ConversationID.self, atMost: Self.maxConversations)
        let partitions = node.configuration.partitions
        var page = Page(cursor: SyncCursor(partitions: partitions))
        let keys = await node.signingKeys()
        if let text = request.query("cursor"), !text.isEmpty {
            guard let bytes = SealedText.open(text, by: keys), let given = SyncCursor(bytes, partitions: partitions)
            else {
                throw Problem.invalid("cursor does not belong to this cluster")
            }
            page.cursor = given
        }
        let wanted = SyncRequest(
            user: caller.user, after: max(1, since) - 1, conversations: conversations.sorted(), limit: limit)
        try await fill(&page, with: wanted, from: request.footprint(at: node))
        // A client that knows nothing of `incomplete` would move its `since` past what it has missed.
        let isIncomplete = try request.isIncomplete(page.failure, partialByDefault: false)
        guard let next = SealedText.seal(page.cursor.bytes, by: keys) else {
            throw Problem.unavailable("the cluster has no signing key yet")
        }
        return .json { Self.write(page, next: next, isIncomplete: isIncomplete, into: &$0) }
    }

    struct Page: Sendable {
        var cursor: SyncCursor
        var messages: [Message] = []
        /// False if there was nothing more.
        var hasMore = true
        /// Why a partition was left out. Its part of the cursor stays, so a later call gets its messages.
        var failure: Rejection?
    }

    /// Fills the page with small reads, so that the cost follows the response size and stops if the client hangs up.
    private func fill(_ page: inout Page, with wanted: SyncRequest, from footprint: [PartitionID]) async throws {
        var waiting: [PartitionID]?
        var bytes = 0
        for _ in 0..<Self.maxSteps where page.messages.count < wanted.limit && bytes < Self.maxBytes {
            try Task.checkCancellation()
            let partition: PartitionID
            let step = page.cursor.step
            if let step {
                partition = step.partition
            } else {
                if waiting == nil { waiting = await changedPartitions(wanted, among: footprint, &page) }
                guard let next = waiting?.popLast() else {
                    page.hasMore = false
                    return
                }
                partition = next
            }
            var request = request(wanted, of: partition, page.cursor)
            request.limit -= UInt32(page.messages.count)
            (request.through, request.place) = (step?.through, step?.place)
            let found = await node.gather(from: [partition]) { [request] _ in request }
            guard let reply = found.value.first?.answer else {
                page.failure = found.failure
                // A cursor has room for one unfinished partition, so no other can be begun.
                guard step != nil else { continue }
                page.hasMore = false
                return
            }
            page.cursor.take(reply, of: partition)
            page.messages += reply.messages
            bytes += reply.messages.reduce(0) { $0 + $1.payloadBytes }
        }
    }

    /// Returns the partitions that may have new messages, and advances the cursor past the others.
    private func changedPartitions(
        _ wanted: SyncRequest, among footprint: [PartitionID], _ page: inout Page
    ) async -> [PartitionID] {
        let start = page.cursor
        let replies = await node.gather(from: footprint) { partition in
            var question = request(wanted, of: partition, start)
            question.limit = 0
            return question
        }
        page.failure = replies.failure
        var changed: [PartitionID] = []
        for (partition, reply) in replies.value {
            if reply.next == nil { page.cursor.take(reply, of: partition) } else { changed.append(partition) }
        }
        return changed.reversed()
    }

    private func request(_ wanted: SyncRequest, of partition: PartitionID, _ cursor: SyncCursor) -> SyncRequest {
        var request = wanted
        request.after = max(wanted.after, cursor[partition])
        guard !wanted.conversations.isEmpty else { return request }
        request.conversations = wanted.conversations.filter {
            PartitionID(of: $0.uuid, count: node.configuration.partitions) == partition
        }
        // None of them is in this partition, and an empty list would mean all.
        if request.conversations.isEmpty { request.after = .max }
        return request
    }

    static func since(_ text: String?) throws(Problem) -> Int64 {
        guard let text, !text.isEmpty else { return 0 }
        guard let seconds = Double(text), let microseconds = Timestamps.microseconds(seconds) else {
            throw .invalid("since must be UNIX seconds")
        }
        return microseconds
    }

    private static func write(_ page: Page, next: String, isIncomplete: Bool, into json: inout JSONText) {
        let sorted = page.messages.sorted { ($0.conversation, $0.seq) < ($1.conversation, $1.seq) }
        let groups = sorted.chunked { $0.conversation == $1.conversation }
        json.object {
            $0.objects("synced", groups) { json, group in
                json.field("conversation_id", group[0].conversation.description)
                json.field("messages", group)
            }
            $0.field("next_cursor", next)
            $0.field("more", page.hasMore)
            if isIncomplete { $0.field("incomplete", true) }
        }
    }
}

extension Array {
    /// Runs of neighbours that belong together; none is empty.
    func chunked(_ belongTogether: (Element, Element) -> Bool) -> [[Element]] {
        var chunks: [[Element]] = []
        for element in self {
            if let last = chunks.last?.last, belongTogether(last, element) {
                chunks[chunks.count - 1].append(element)
            } else {
                chunks.append([element])
            }
        }
        return chunks
    }
}
