internal import NIOHTTP1
internal import RoostNode
internal import RoostProtocol

/// Whether the process lives, and whether it is ready.
struct HealthRoutes {
    let node: any NodeService

    func add(to table: RouteTable) {
        let alive: Handler = { _, _ in .object { $0.field("status", "ok") } }
        table.get("/livez", alive)
        table.get("/healthz", alive)
        table.get("/readyz") { _, _ in
            let view = await node.view()
            guard view.phase == .serving, view.waitingFor == nil else {
                throw Problem(
                    .serviceUnavailable, "not_ready", view.waitingFor ?? "the node is \(view.phase.rawValue)",
                    retryAfterSeconds: 1)
            }
            return .object { $0.field("status", "ok") }
        }
    }
}
