internal import NIOCore
internal import RoostCore
internal import RoostNode

/// Remembers the nodes whose connections were recently refused, so that an operator can be told of them. These are
/// nodes that do not belong to this cluster, and processes that use this node's own id.
struct RefusalBook {
    private static let capacity = 16
    /// How long a refusal is remembered. A refused node that is still running tries again within about ten seconds.
    private static let lifetime = TimeAmount.seconds(25)
    private var entries: [NodeID: (reason: String, at: NIODeadline)] = [:]

    mutating func note(_ refusal: HandshakeRefusal, of node: NodeID, at now: NIODeadline) {
        guard [.unknownNode, .otherFounding, .otherCluster, .ownID].contains(refusal.code) else { return }
        entries = entries.filter { now - $0.value.at < Self.lifetime }
        if entries[node] != nil || entries.count < Self.capacity { entries[node] = (refusal.text, now) }
    }

    mutating func forget(_ node: NodeID) { entries[node] = nil }

    func recent(at now: NIODeadline) -> [RefusedPeer] {
        entries.filter { now - $0.value.at < Self.lifetime }.map { RefusedPeer(node: $0.key, reason: $0.value.reason) }
            .sorted { $0.node < $1.node }
    }
}
