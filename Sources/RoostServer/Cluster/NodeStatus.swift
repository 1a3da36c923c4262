package import NIOCore
internal import RoostModel
package import RoostNode
internal import RoostProtocol

/// A node's status report for operators, as one JSON object.
package struct NodeStatus: Sendable {
    /// For all nodes together. Each node's share fits easily in a peer frame.
    private static let maxBytes = 8 << 20

    private let node: any NodeService
    private let cluster: ClusterRoutes
    private let metrics: MetricsRoutes

    package init(node: any NodeService, loop: LoopMonitor, certificates: NodeCertificates?) {
        self.node = node
        cluster = ClusterRoutes(node: node, certificates: certificates)
        metrics = MetricsRoutes(node: node, loop: loop, certificates: certificates)
    }

    /// For the other nodes, which ask over their links.
    package func writer(on core: any EventLoop) -> StatusWriter {
        { answer in
            Task {
                let text = await text().bytes
                core.execute { answer(text) }
            }
        }
    }

    /// Omits the longest parts if the report exceeds this node's share.
    func text() async -> JSONText {
        let view = await node.view()
        let leaderless = Set(view.leaderless)
        let own = view.partitions.filter { $0.leader == nil || $0.leader == view.node || leaderless.contains($0.id) }
        var parts = [
            ("cluster", cluster.cluster(view)), ("links", cluster.links(view.links)),
            ("partitions", cluster.partitions(own)), ("metrics", await metrics.recent()),
        ]
        let room = Self.maxBytes / max(2, view.ring.count)
        parts.sort { $0.1.bytes.readableBytes < $1.1.bytes.readableBytes }
        while parts.reduce(0, { $0 + $1.1.bytes.readableBytes }) > room { parts.removeLast() }
        return JSONText.object {
            $0.field("node_id", view.node.name)
            $0.field("answered", true)
            for (key, part) in parts { $0.field(key, part) }
        }
    }
}
