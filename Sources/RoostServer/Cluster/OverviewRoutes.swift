internal import Foundation
internal import NIOCore
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The status of all nodes, and the judgement of it. The dashboard can only call its own node, which asks the others.
struct OverviewRoutes {
    /// For each node's answer.
    private static let milliseconds = 500
    /// So long an overview serves everybody. Well below the 500 ms between a dashboard's calls, so that each gets news.
    private static let lifetimeNanoseconds: UInt64 = 250_000_000

    let node: any NodeService
    let own: NodeStatus
    private let last = LastOverview()

    func add(to table: RouteTable) {
        table.get("/admin/overview") { _, _ in .json(try await overview().whole) }
        table.get("/admin/health") { _, _ in .json(try await overview().health) }
    }

    private func overview() async throws -> Overview {
        try await last.get(now: node.now, lifetime: Self.lifetimeNanoseconds, gather: gather)
    }

    private func gather() async throws -> Overview {
        let at = node.wall()
        let ring = await node.view().ring.filter { $0.state != .removed }.map(\.node)
        let nodes = Set(ring + [node.nodeID]).sorted()
        let answers = try await concurrently(nodes, width: nodes.count) { await status(of: $0) }
        let reports = answers.map { Data($0.bytes.readableBytesView) }
        guard let picture = ClusterPicture(asked: node.nodeID.name, at: Double(at) / 1e6, reports: reports) else {
            throw Problem.unavailable("this node's own status cannot be read")
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let judgement = ByteBuffer(bytes: try encoder.encode(Health(picture)))
        let whole = JSONText.object {
            $0.field("node_id", node.nodeID.name)
            $0.field("at", microseconds: at)
            $0.field("health", judgement)
            $0.field("nodes", answers)
        }
        return (whole, JSONText { $0.value(judgement) })
    }

    private func status(of other: NodeID) async -> JSONText {
        if other == node.nodeID { return await own.text() }
        let status = await node.within(milliseconds: Self.milliseconds) { await node.status(of: other) }
        if let status { return JSONText { $0.value(status) } }
        return .object {
            $0.field("node_id", other.name)
            $0.field("answered", false)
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
