internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// The last hour of what the dashboard's charts show, so that they are full when the page opens. Each node keeps its
/// own in memory, and the one that is asked gathers those of the others.
struct MetricsHistory: FeaturePart {
    /// Microseconds. Samples are taken at its multiples by the cluster's clock, so that those of all nodes add up.
    static let interval: Int64 = 15_000_000
    /// An hour's, and one that the first rate is counted from.
    static let maxSamples = 241
    /// As in `Web/dashboard/parts/vitals.js`.
    private static let charted = [
        "roost_messages_accepted_total", "roost_messages_delivered_total", "roost_commit_seconds", "roost_sessions",
        "roost_elections_total", "roost_failover_elections_total",
    ]
    /// For each node's answer.
    private static let milliseconds = 2_000

    let services: Services
    private let samples = NIOLockedValueBox(CircularBuffer<(at: Int64, text: JSONText)>())
    private let sampler = NIOLockedValueBox<Task<Void, Never>?>(nil)

    func add(to table: RouteTable) {
        table.get("/admin/history", .admin) { _ in try await gather() }
    }

    func start(at node: Node) async {
        await node.tellStatus(.history) { $0(own.bytes) }
        sampler.set(Task { await keepSampling() })
    }

    func stop() { sampler.value?.cancel() }

    private func keepSampling() async {
        while (try? await Task.sleep(for: .microseconds(Self.interval - node.wall() % Self.interval))) != nil {
            await sample()
        }
    }

    func sample() async {
        let families = await node.metrics().families.filter { Self.charted.contains($0.name) }
        let at = (node.wall() + Self.interval / 2) / Self.interval * Self.interval
        let text = JSONText.object {
            $0.field("at", microseconds: at)
            $0.key("metrics")
            $0.metrics(families)
        }
        samples.withLockedValue { samples in
            // The timer was early, or the clock was set back.
            while let last = samples.last, last.at >= at { _ = samples.removeLast() }
            if samples.count == Self.maxSamples { _ = samples.removeFirst() }
            samples.append((at, text))
        }
    }

    /// The oldest first.
    private var own: JSONText { JSONText { $0.value(samples.value.map(\.text)) } }

    /// Nodes that do not answer are left out.
    func gather() async throws -> Response {
        let nodes = await node.presentNodes()
        let answers = try await concurrently(nodes, width: nodes.count) { other -> ByteBuffer? in
            if other == node.nodeID { return own.bytes }
            let read = NodeHistoryRead()
            let answer = await node.within(milliseconds: Self.milliseconds) { await node.read(read.request, at: other) }
            return try? read.result(answer).get()
        }
        return .object {
            $0.objects("nodes", zip(nodes, answers).filter { $0.1 != nil }) { json, answer in
                json.field("node_id", answer.0.name)
                json.field("samples", answer.1)
            }
        }
    }
}
