internal import RoostCore

/// Which nodes the faults of one moment touch, in the terms of the guarantee `available`.
struct Harm {
    /// The nodes that may be missing from any majority. A fault of a link counts against one of its ends.
    var nodes: Set<NodeID>
    /// So many nodes may be missing while every partition keeps a majority.
    var tolerable: Int
    /// When a fault or a command last began or ended, in virtual nanoseconds.
    var changedAt: UInt64
    /// The harmed nodes that may not serve their own clients. One with a bad disk or link does.
    var absent: Set<NodeID> = []
    /// The nodes that may go on believing that they lead, although a majority cannot hear them.
    private(set) var cutOff: Set<NodeID> = []
    /// The nodes that crawl, or have more than one bad link. They may still lead, but cannot serve their clients in time.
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
