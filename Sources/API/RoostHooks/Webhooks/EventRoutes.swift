internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol

/// `GET /api/events`: what webhooks get, for servers that would rather ask. The cursor is an index for each partition.
struct EventRoutes: FeaturePart {
    private static let maxWaitSeconds = 60
    private static let pollInterval = Duration.milliseconds(200)
    /// A page ends once it has about this many bytes. The rest is on the next page.
    private static let maxAnswerBytes = 1 << 20
    private static let badCursor = Problem.invalid("after must be \"now\", or a next_cursor from this cluster")

    let services: Services
    /// The requests that are under way, by API key. One key can take at most half of what the others leave free, and
    /// gets 429 beyond that.
    private let calls = NIOLockedValueBox(SharedBudget<String>(32))

    private struct Page {
        var cursor: [UInt64]
        var events: [WebhookEvent] = []
        var hasMore = false
        var lacksPartition = false
    }

    func add(to table: RouteTable) {
        table.get("/api/events", .apiKey, .waiting(seconds: Self.maxWaitSeconds)) { request in
            let key = "\(try request.apiKey(.read).id)"
            guard calls.withLockedValue({ $0.take(1, for: key) }) else {
                throw Problem.rateLimited("too many calls of /api/events at once")
            }
            defer { calls.withLockedValue { $0.giveBack(1, of: key) } }
            return try await answer(request)
        }
    }

    private func answer(_ request: Request) async throws -> Response {
        let wait = try request.query("wait", in: 0...Self.maxWaitSeconds) ?? 0
        let patterns = (request.query("events") ?? "*").split(separator: ",").map(String.init)
        guard !patterns.isEmpty, patterns.allSatisfy(EventFilter.isPattern) else {
            throw Problem.invalid("events must list types or groups, such as message.created,member.*")
        }
        let filter = EventFilter(patterns)
        let end = node.now() + UInt64(wait) * 1_000_000_000
        var page = try await read(after: cursor(request.query("after")), filter, isPolling: false)
        while page.events.isEmpty, node.now() < end {
            try await Task.sleep(for: page.hasMore ? .zero : Self.pollInterval)
            page = try await read(after: page.cursor, filter, isPolling: true)
        }
        if page.events.isEmpty, !page.hasMore, page.lacksPartition { throw Problem(Rejection.unavailable) }
        return .object {
            $0.array("events", page.events) { json, event in json.raw { $0.writeImmutableBuffer(event.json) } }
            $0.field("next_cursor", page.cursor.map { String($0, radix: 36) }.joined(separator: "."))
            $0.field("has_more", page.hasMore || page.lacksPartition)
        }
    }

    private func cursor(_ text: String?) async throws -> [UInt64] {
        let count = node.configuration.partitions
        guard let text, !text.isEmpty, text != "0" else { return Array(repeating: 0, count: count) }
        if text == "now" { return try await node.askAll { _ in EventsRead(after: nil) }.map(\.through) }
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        let indexes = parts.compactMap { UInt64($0, radix: 36) }
        guard parts.count == count, indexes.count == count else { throw Self.badCursor }
        return indexes
    }

    private func read(after cursor: [UInt64], _ filter: EventFilter, isPolling: Bool) async throws -> Page {
        // Each round has the time of a whole call.
        let replies = await CallDeadline.$current.withValue(nil) {
            await node.withinHTTPTimeout {
                await node.readAll { EventsRead(after: cursor[Int($0.value)], isPolling: isPolling).request }
            }
        }
        var page = Page(cursor: cursor)
        var answers: [(partition: Int, answer: EventsAnswer)] = []
        for (partition, reply) in replies.enumerated() {
            switch EventsRead(after: nil).result(reply) {
            case .success(let answer): answers.append((partition, answer))
            case .failure(.invalid): throw Self.badCursor
            case .failure: page.lacksPartition = true
            }
        }
        // The oldest first, so that busy partitions cannot keep another out of every answer.
        answers.sort { $0.answer.events.first?.time ?? 0 < $1.answer.events.first?.time ?? 0 }
        var bytes = 0
        for (partition, answer) in answers {
            page.hasMore = page.hasMore || answer.hasMore || bytes >= Self.maxAnswerBytes
            guard bytes < Self.maxAnswerBytes else { break }
            let wanted = answer.events.filter { filter.includes($0.type) }
            bytes += wanted.reduce(0) { $0 + $1.data.readableBytes }
            page.events += wanted
            page.cursor[partition] = answer.through
        }
        return page
    }
}
