internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Messages that users have reported.
struct AdminReportRoutes {
    private static let maxListed = 100

    let node: any NodeService

    func add(to table: RouteTable) {
        table.get("/admin/reports") { _, _ in try await list() }
        table.delete("/admin/reports/:conversation/:seq") { _, context in
            let seq = try context.seq("seq")
            try await node.apply(CloseReportsCommand(of: seq, in: context.id("conversation")))
            return .object { $0.field("status", "closed") }
        }
    }

    /// The oldest first, each with its message as the reporter reads it.
    private func list() async throws -> Response {
        let reports = try await node.askAll { _ in ReportsRead() }.joined().sorted { $0.reportedAt < $1.reportedAt }
        let shown = Array(reports.prefix(Self.maxListed))
        let messages = try await concurrently(shown) { report in
            let read = HistoryRead(
                of: report.conversation, for: report.reporter, before: report.seq + 1, after: nil, limit: 1)
            return try? await node.ask(read).first { $0.seq == report.seq }
        }
        return .object {
            $0.field("count", reports.count)
            $0.objects("reports", zip(shown, messages)) { json, row in
                json.field("conversation_id", row.0.conversation.description)
                json.field("seq", row.0.seq)
                json.field("reporter_id", row.0.reporter.description)
                json.field("reason", row.0.reason)
                json.field("reported_at", Timestamps.rfc3339(row.0.reportedAt))
                // Null where it was removed meanwhile.
                json.field("message", row.1)
            }
        }
    }
}
