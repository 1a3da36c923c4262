internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let reports = ServerFeature(parts: [ReportRoutes.self])
}

/// Users report messages, and operators read and close the reports. A team's admins do that for its open groups.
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
        table.get("/admin/reports", .admin) { try await list(allReports(), for: $0) }
        table.delete("/admin/reports/:conversation/:seq", .admin) {
            try await close($0.seq("seq"), in: $0.id("conversation"))
        }
        table.get("/api/team/reports", .user, .plain, services.forTeam { try await listForTeam($0, $1.account.user) })
        table.delete(
            "/api/team/reports/:conversation/:seq", .user, .plain,
            services.forTeam { try await close($0.seq("seq"), in: openGroup($0.id("conversation"), for: $1)) })
        table.delete(
            "/api/team/conversations/:id/messages/:seq", .user, .plain,
            services.forTeam {
                try await delete($0.seq("seq"), in: openGroup($0.id("id"), for: $1), by: $1.account.user)
            })
    }

    /// - Throws: 404 unless the conversation is an open group.
    private func openGroup(_ id: ConversationID, for caller: TeamCaller) async throws -> ConversationID {
        guard try await node.ask(ListingRead(of: id, for: caller.account.user)) != nil else {
            throw Problem(.notFound, "unknown_conversation", "there is no such open group")
        }
        return id
    }

    private func close(_ seq: UInt64, in conversation: ConversationID) async throws -> Response {
        try await node.apply(CloseReportsCommand(of: seq, in: conversation))
        return .object { $0.field("status", "closed") }
    }

    /// Deletes a message for a team's admin, and then closes its reports.
    private func delete(_ seq: UInt64, in conversation: ConversationID, by admin: UserID) async throws -> Response {
        var deletion = SendCommand(.delete, of: seq, in: conversation, by: admin, id: MessageID(await node.makeUUID()))
        deletion.device = .server
        deletion.rights = .manage
        try await node.apply(.send(deletion))
        try await node.apply(CloseReportsCommand(of: seq, in: conversation))
        return .object { $0.field("status", "deleted") }
    }

    private func allReports() async throws -> [MessageReport] {
        try await node.askAll { _ in ReportsRead() }.joined().sorted { $0.reportedAt < $1.reportedAt }
    }

    private func listForTeam(_ request: Request, _ admin: UserID) async throws -> Response {
        _ = try request.caller(calls: node.callsOfAll)
        let reports = try await allReports()
        let listings = try await concurrently(Set(reports.map(\.conversation)).sorted()) { [node] in
            try await node.ask(ListingRead(of: $0, for: admin))
        }
        let groups = Dictionary(listings.compactMap(\.self).map { ($0.id, $0) }) { first, _ in first }
        return try await list(reports.filter { groups[$0.conversation] != nil }, in: groups, for: request)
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
    private func list(_ reports: [MessageReport], in groups: [ConversationID: Listing] = [:], for request: Request)
        async throws -> Response
    {
        let limit = try request.query("limit", in: 0...Self.maxListed) ?? Self.maxListed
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
                if let group = groups[row.0.conversation] { json.field("conversation_name", group.name) }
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
