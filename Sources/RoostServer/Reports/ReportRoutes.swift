internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/reports`: users report messages to operators.
struct ReportRoutes {
    let node: any NodeService

    func add(to table: RouteTable) {
        table.post("/api/reports") { request, context in try await report(request, context.caller()) }
    }

    private func report(_ request: Request, _ caller: Caller) async throws -> Response {
        let body = try request.json()
        let report = try MessageReport(
            conversation: body.required("conversation_id"), seq: body.required("seq"), reporter: caller.user,
            reason: body.optional("reason") ?? "")
        try await node.apply(report)
        return .object { $0.field("status", "reported") }
    }
}
