internal import RoostCore
import RoostModel

/// What this node knows about a peer beyond SWIM and the ring. Dropped when the peer is removed.
struct Neighbour: Sendable {
    /// The disk that it had when its link last came up.
    var disk: StoreID?
    /// The nodes that it has links to.
    var reaches: Set<NodeID> = []
    /// It takes no leadership.
    var isDraining = false
    /// It was last logged as unresponsive.
    var isSilent = false
    /// The new address that it has announced.
    var address: String?
    var unfitness = Unfitness()
}

extension Node {
    var drainingPeers: [NodeID] { neighbours.filter(\.value.isDraining).keys.sorted() }
}
