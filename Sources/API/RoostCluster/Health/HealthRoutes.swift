internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Whether this node lives and is ready; the status of all nodes, and the judgement of it. The dashboard can only call
/// its own node, which asks the others.
struct HealthRoutes: FeaturePart {
    /// For each node's answer.
    private static let milliseconds = 500
    /// So long an overview serves everybody. Well below the 500 ms between a dashboard's calls, so that each gets news.
    private static let lifetimeNanoseconds: UInt64 = 250_000_000
    /// The most bytes of the status of all nodes together. Each node's share fits easily in a peer frame. A node whose
    /// status is larger leaves out its longest parts.
    private static let maxStatusBytes = 8 << 20

    let services: Services
    private let last = LastOverview()

    func add(to table: RouteTable) {
        for path in ["/livez", "/healthz"] { table.get(path, .probe) { _ in .object { $0.field("status", "ok") } } }
        table.get("/readyz", .probe) { _ in try await readiness() }
        table.get("/admin/overview", .admin) { _ in .json(try await overview().whole) }
        table.get("/admin/health", .observer) { request in
            let health = try await overview().health
            return .json(request.hasCredential ? health : health.hidingIDs())
        }
    }

    /// The other nodes ask over their links.
    func start(at node: Node) async {
        await node.tellStatus { answer in
            Task {
                let text = await ownStatus().bytes
                services.core.execute { answer(text) }
            }
        }
    }

    private func readiness() async throws -> Response {
        let view = await node.view()
        guard view.phase == .serving, view.waitingFor == nil else {
            throw Problem(
                .serviceUnavailable, "not_ready", view.waitingFor ?? "the node is \(view.phase.rawValue)",
                retryAfterSeconds: 1)
        }
        guard !view.repelsClients else {
            throw Problem(.serviceUnavailable, "not_ready", "the disk hangs or is very slow", retryAfterSeconds: 1)
        }
        return .object { $0.field("status", "ok") }
    }

    private func overview() async throws -> Overview {
        try await last.get(now: node.now, lifetime: Self.lifetimeNanoseconds, gather: gather)
    }

    private func gather() async throws -> Overview {
        let at = node.wall()
        let nodes = await node.presentNodes()
        let answers = try await concurrently(nodes, width: nodes.count) { await status(of: $0) }
        let reports = answers.map { Data($0.bytes.readableBytesView) }
        guard let picture = ClusterPicture(asked: node.nodeID.name, at: Double(at) / 1e6, reports: reports) else {
            throw Problem.unavailable("this node's own status cannot be read")
        }
        var health = Health(picture)
        health.add(await node.within(milliseconds: Self.milliseconds) { await node.registrationFindings(in: picture) })
        health.silence(node.configuration.silencedWarnings)
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let judgement = ByteBuffer(bytes: try encoder.encode(health))
        let whole = JSONText.object {
            $0.field("node_id", node.nodeID.name)
            $0.field("at", microseconds: at)
            $0.field("health", judgement)
            $0.field("nodes", answers)
        }
        return (whole, JSONText { $0.value(judgement) })
    }

    private func status(of other: NodeID) async -> JSONText {
        if other == node.nodeID { return await ownStatus() }
        let status = await node.within(milliseconds: Self.milliseconds) { await node.status(of: other) }
        if let status { return JSONText { $0.value(status) } }
        return .object {
            $0.field("node_id", other.name)
            $0.field("answered", false)
        }
    }

    /// This node's report, without its longest parts if it exceeds this node's share.
    func ownStatus() async -> JSONText {
        let (cluster, metrics) = (ClusterRoutes(services: services), MetricsRoutes(services: services))
        let view = await node.view()
        let leaderless = Set(view.leaderless)
        let own = view.partitions.filter { $0.leader == nil || $0.leader == view.node || leaderless.contains($0.id) }
        var parts = [
            ("cluster", cluster.cluster(view)), ("links", cluster.links(view.links)),
            ("partitions", cluster.partitions(own)), ("metrics", await metrics.recent()),
        ]
        let room = Self.maxStatusBytes / max(2, view.ring.count)
        parts.sort { $0.1.bytes.readableBytes < $1.1.bytes.readableBytes }
        while parts.reduce(0, { $0 + $1.1.bytes.readableBytes }) > room { parts.removeLast() }
        return JSONText.object {
            $0.field("node_id", view.node.name)
            $0.field("answered", true)
            for (key, part) in parts { $0.field(key, part) }
        }
    }
}

private typealias Overview = (whole: JSONText, health: JSONText)

/// Caches the overview. Concurrent callers share one round of requests.
private actor LastOverview {
    private var text: Overview?
    private var expires: UInt64 = 0
    private var isGathering = false
    private var waiting: [CheckedContinuation<Void, Never>] = []

    func get(
        now: @Sendable () -> UInt64, lifetime: UInt64, gather: @Sendable () async throws -> Overview
    ) async throws -> Overview {
        while isGathering { await withCheckedContinuation { waiting.append($0) } }
        if let text, now() < expires { return text }
        isGathering = true
        defer {
            isGathering = false
            for waiter in waiting { waiter.resume() }
            waiting = []
        }
        let text = try await gather()
        self.text = text
        expires = now() + lifetime
        return text
    }
}
