internal import NIOCore
internal import RoostCLI
internal import Synchronization

/// A proxy between each pair of nodes, which can cut them off from each other.
final class ProxiedLinks: Sendable {
    /// The indexes of two nodes. The node with the lower index opens the connection between them.
    struct Pair: Hashable, Sendable {
        var low: Int
        var high: Int

        init(_ one: Int, _ other: Int) {
            low = min(one, other)
            high = max(one, other)
        }
    }

    private let proxies = Mutex<[Pair: PeerProxy]>([:])

    /// Starts the proxies and routes the nodes' connections through them. Call this method before the first node
    /// starts.
    func insert(into cluster: LocalCluster, on loop: any EventLoop) async throws {
        for high in 0..<cluster.founders {
            for low in 0..<high {
                let proxy = try await PeerProxy.start(to: cluster.nodes[high].peerPort, on: loop)
                proxies.withLock { $0[Pair(low, high)] = proxy }
            }
        }
        try cluster.route { node, other in other > node ? proxies.withLock { $0[Pair(node, other)] }?.port : nil }
    }

    func set(_ mode: PeerProxy.Mode, between pair: Pair) { proxies.withLock { $0[pair] }?.set(mode) }

    func stop() { for proxy in proxies.withLock({ Array($0.values) }) { proxy.stop() } }
}
