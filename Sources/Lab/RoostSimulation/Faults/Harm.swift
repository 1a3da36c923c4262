internal import RoostCore

/// The nodes that the current faults affect, and in which way. The checker of availability uses it to decide how much
/// the cluster must still be able to do.
struct Harm {
    /// All affected nodes, on which no majority can rely. A fault of a link counts against one of the link's two nodes.
    var nodes: Set<NodeID>
    /// How many nodes may be missing while every partition still keeps a majority.
    var tolerable: Int
    /// When a fault or an operator's command last began or ended, in virtual nanoseconds.
    var changedAt: UInt64
    /// The affected nodes that are not expected to serve their own clients. A node that only has a bad disk or a bad
    /// link must still serve them.
    var absent: Set<NodeID> = []
    /// The nodes that may go on believing that they lead, although a majority cannot hear them.
    private(set) var cutOff: Set<NodeID> = []
    /// The nodes that are very slow, or have more than one bad link. They may still lead partitions, but cannot serve
    /// their clients in time.
    private(set) var impaired: Set<NodeID> = []
    private(set) var withBadLink: Set<NodeID> = []

    init(nodes: Set<NodeID>, tolerable: Int, changedAt: UInt64) {
        self.nodes = nodes
        self.tolerable = tolerable
        self.changedAt = changedAt
    }

    mutating func add(_ kind: FaultPlan.Kind, on affected: [NodeID]) {
        switch kind {
        case .clockJump, .wrongClock, .lostConnection, .lostDelivery: return
        case .slowDisk, .hungDisk, .hungReads, .fullDisk, .flippedBit: break
        case .cut, .silence, .oneWay, .slowLink, .lossyLink:
            impaired.formUnion(withBadLink.intersection(affected))
            withBadLink.formUnion(affected)
        case .slowNode, .lossyNode: impaired.formUnion(affected)
        case .isolation, .split:
            absent.formUnion(affected)
            cutOff.formUnion(affected)
        case .crash, .crashAll, .drain, .pause, .failedSync, .wipe, .oldDisk, .join, .leave, .remove, .replication:
            absent.formUnion(affected)
        }
        nodes.formUnion(affected)
    }
}
