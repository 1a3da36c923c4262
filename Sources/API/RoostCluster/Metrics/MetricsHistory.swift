internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Keeps the last hour of the metrics that the dashboard's charts show, so that the charts are full when the page
/// opens. Each node keeps its own samples in memory, and the node that gets the request gathers those of the others.
struct MetricsHistory: FeaturePart {
    /// The time between two samples, in microseconds. Samples are taken at multiples of it on the cluster's clock, so
    /// that the samples of all nodes can be added up.
    static let interval: Int64 = 15_000_000
    /// The most samples that are kept: those of one hour, and an earlier one from which the first rate is calculated.
    static let maxSamples = 241
    /// The metrics that are sampled. They must match those that `Web/dashboard/parts/vitals.js` shows.
    private static let charted = [
        "roost_messages_accepted_total", "roost_messages_delivered_total", "roost_commit_seconds", "roost_sessions",
        "roost_elections_total", "roost_failover_elections_total",
    ]
    /// How long to wait for the samples of each other node.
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
            // Drop the samples that are not older than the new one. They occur if the timer fired early, or the clock
            // was set back.
            while let last = samples.last, last.at >= at { _ = samples.removeLast() }
            if samples.count == Self.maxSamples { _ = samples.removeFirst() }
            samples.append((at, text))
        }
    }

    /// This node's samples as a JSON array, the oldest first.
    private var own: JSONText { JSONText { $0.value(samples.value.map(\.text)) } }

    /// Returns a response with the samples of all nodes. Nodes that do not reply in time are left out.
    func gather() async throws -> Response {
        let nodes = await node.presentNodes()
        let histories = try await concurrently(nodes, width: nodes.count) { other -> ByteBuffer? in
            if other == node.nodeID { return own.bytes }
            let read = NodeHistoryRead()
            let result = await node.within(milliseconds: Self.milliseconds) { await node.read(read.request, at: other) }
            return try? read.result(result).get()
        }
        return .object {
            $0.objects("nodes", zip(nodes, histories).filter { $0.1 != nil }) { json, history in
                json.field("node_id", history.0.name)
                json.field("samples", history.1)
            }
        }
    }
}
