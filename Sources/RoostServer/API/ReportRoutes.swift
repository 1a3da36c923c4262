internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/reports`: users report messages to operators.
struct ReportRoutes {
    let node: any NodeService

    func add(to table: RouteTable) {
        table.post("/api/reports") { request, context in try await report(request, context.caller()) }
    }

    private struct Body: Decodable {
        var conversationID: String
        var seq: UInt64
        var reason: String?

        enum CodingKeys: String, CodingKey {
            case conversationID = "conversation_id"
            case seq, reason
        }
    }

    private func report(_ request: Request, _ caller: Caller) async throws -> Response {
        let body = try request.json(Body.self)
        guard let id = ConversationID(body.conversationID) else {
            throw Problem.invalid("conversation_id must be a UUID")
        }
        try await node.apply(
            .reportMessage(
                MessageReport(conversation: id, seq: body.seq, reporter: caller.user, reason: body.reason ?? "")))
        return .object { $0.field("status", "reported") }
    }
}
