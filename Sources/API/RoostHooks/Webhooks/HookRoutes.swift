internal import NIOHTTP1
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Shows how webhooks are doing in the whole cluster, and pauses and resumes them.
struct HookRoutes: FeaturePart {
    let services: Services

    private var hooks: [HookConfig] { node.configuration.features.hooks.filter(\.followsLog) }

    func add(to table: RouteTable) {
        table.get("/admin/hooks", .admin) { _ in
            let answers = await node.readAll(FeedsRead())
            return .object { $0.array("hooks", hooks) { Self.describe($1, answers, into: &$0) } }
        }
        table.post("/admin/hooks/:name/pause", .admin) { try await pause($0, because: "paused by an operator") }
        table.post("/admin/hooks/:name/resume", .admin) { try await pause($0, because: nil) }
    }

    private func pause(_ request: Request, because reason: String?) async throws -> Response {
        guard let hook = hooks.first(where: { $0.name[...] == request.parameters["name"] }) else {
            throw Problem(.notFound, "unknown_hook", "there is no such hook; GET /admin/hooks lists their names")
        }
        _ = try await concurrently(Array(0..<node.configuration.partitions), width: 64) {
            try await node.apply(PauseFeedCommand(hook.name, because: reason, in: PartitionID(UInt16($0))))
        }
        return .object { $0.field("status", reason == nil ? "resumed" : "paused") }
    }

    private static func describe(
        _ hook: HookConfig, _ answers: [Result<[FeedStatus], Rejection>], into json: inout JSONText
    ) {
        var lag: UInt64 = 0
        var pauseReason: String?
        var error: String?
        for (partition, answer) in answers.enumerated() {
            guard case .success(let statuses) = answer else {
                error = "partition \(partition) has no leader"
                continue
            }
            guard let status = statuses.first(where: { $0.name == hook.name }) else {
                error = "the leader of partition \(partition) does not have this hook in its cluster.json"
                continue
            }
            lag += status.lag
            pauseReason = pauseReason ?? status.pauseReason
            error = error ?? status.error
        }
        // Without the URL, which may contain credentials.
        json.object {
            $0.field("name", hook.name)
            $0.field("events", hook.events.patterns)
            $0.field("state", pauseReason != nil ? "paused" : error != nil ? "failing" : "ok")
            $0.field("reason", pauseReason ?? error)
            $0.field("lag_entries", lag)
        }
    }
}
