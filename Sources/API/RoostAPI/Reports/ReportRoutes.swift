internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let reports = ServerFeature(parts: [ReportRoutes.self])
}

/// Users report messages, and operators read and close the reports.
struct ReportRoutes: FeaturePart {
    private static let maxListed = 100

    /// The message that a report is about.
    private struct Place: Hashable {
        let conversation: ConversationID
        let seq: UInt64
        init(_ report: MessageReport) { (conversation, seq) = (report.conversation, report.seq) }
    }

    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/reports", .userOrGuest) { try await report($0, $0.caller()) }
        table.get("/admin/reports", .admin) {
            try await list(limit: $0.query("limit", in: 0...Self.maxListed) ?? Self.maxListed)
        }
        table.delete("/admin/reports/:conversation/:seq", .admin) { request in
            let seq = try request.seq("seq")
            try await node.apply(CloseReportsCommand(of: seq, in: request.id("conversation")))
            return .object { $0.field("status", "closed") }
        }
    }

    private func report(_ request: Request, _ caller: Caller) async throws -> Response {
        let body = try request.json()
        let report = try MessageReport(
            conversation: body.required("conversation_id"), seq: body.required("seq"), reporter: caller.user,
            reason: body.optional("reason") ?? "")
        guard report.reason.utf8.count <= MessageReport.maxReasonBytes else {
            throw Problem.invalid("reason may have \(MessageReport.maxReasonBytes) bytes: shorten it")
        }
        try await node.apply(report)
        return .object { $0.field("status", "reported") }
    }

    /// The oldest first, each with its message as it is now.
    private func list(limit: Int) async throws -> Response {
        let reports = try await node.askAll { _ in ReportsRead() }.joined().sorted { $0.reportedAt < $1.reportedAt }
        let reporters = Dictionary(grouping: reports, by: Place.init).mapValues(\.count)
        let shown = Array(reports.prefix(limit))
        let messages = try await concurrently(shown) { [node] report -> Message? in
            try? await node.ask(ReportedMessageRead(report.seq, of: report.conversation))
        }
        return .object {
            $0.field("count", reports.count)
            $0.field("message_count", reporters.count)
            $0.objects("reports", zip(shown, messages)) { json, row in
                json.field("conversation_id", row.0.conversation.description)
                json.field("seq", row.0.seq)
                json.field("reporter_id", row.0.reporter.description)
                json.field("reason", row.0.reason)
                json.field("reported_at", Timestamps.rfc3339(row.0.reportedAt))
                json.field("reporter_count", reporters[Place(row.0), default: 0])
                // Null where it was removed meanwhile.
                json.field("message", row.1)
            }
        }
    }
}
