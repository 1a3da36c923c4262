internal import RoostCore
internal import RoostNode
internal import RoostProtocol

/// Checks that every send is answered in bounded time, and that no fault pauses sends or leaves a partition without a
/// leader for more than 2 s while a majority is healthy. All times are virtual nanoseconds.
struct AvailabilityWatch {
    private static let longestPause: UInt64 = 2_000_000_000
    /// A device that follows the rules of the SDKs leaves a paused or cut-off node within this time.
    private static let longestStay: UInt64 = 8_000_000_000

    private let cluster: SimulationCluster
    /// The longest wait for any answer, in nanoseconds that the node was running: the proposal timeout, and a margin for a
    /// slow clock and a tick.
    private let answer: UInt64
    /// The nodes that were harmed, and have not caught up since.
    private var recovering: Set<NodeID> = []
    /// The nodes that may lead, but cannot serve their clients in time.
    private var impaired: Set<NodeID> = []
    /// How far each partition was committed at the last check.
    private var committed: [PartitionID: UInt64] = [:]
    /// The last check at which a partition may have lacked a majority.
    private var excusedAt: UInt64
    /// The last check at which each node could not serve its clients.
    private var absentAt: [NodeID: UInt64] = [:]
    private var ledAt: [PartitionID: UInt64] = [:]

    init(cluster: SimulationCluster) {
        (self.cluster, excusedAt) = (cluster, cluster.executor.now)
        answer = UInt64(cluster.configuration.timing.proposalTimeoutMilliseconds) * 1_000_000 + 500_000_000
    }

    mutating func check(_ devices: [SimulationDevice], _ harm: Harm) -> [Breach] {
        let now: UInt64 = cluster.executor.now
        follow(harm)
        let since: UInt64 = max(excusedAt, harm.changedAt)
        var found: [Breach] = []
        for device in devices {
            guard let session = device.session, let home = device.home else { continue }
            let who = "\(device.user) \(device.device) at \(home)"
            if session.longestWait > answer {
                let text = "a send was neither accepted nor refused for \(session.longestWait / 1_000_000) ms"
                found.append(Breach(.available, "\(who): \(text)"))
            }
            guard let oldest = device.outbox.first else { continue }
            if device.followsSDKRules, device.reconnects, session.welcome?.isLimited != true,
                cluster.isPaused(home) || harm.cutOff.contains(home),
                now > max(oldest.at, session.openedAt, since) + Self.longestStay
            {
                found.append(Breach(.available, "\(who): it stays at a node that cannot serve it"))
            }
            let pause: UInt64 = now - max(oldest.at, session.openedAt, since, absentAt[home] ?? 0)
            guard pause > Self.longestPause else { continue }
            let text = "\(oldest.id) has waited \(pause / 1_000_000) ms for a healthy majority"
            found.append(Breach(.available, "\(who): \(text)"))
        }
        for partition in (0..<UInt16(clamping: cluster.configuration.partitions)).map({ PartitionID($0) })
        where now > max(since, ledAt[partition] ?? 0) + Self.longestPause {
            found.append(Breach(.available, "partition \(partition) has a healthy majority, but no leader"))
        }
        return found
    }

    private mutating func follow(_ harm: Harm) {
        let now: UInt64 = cluster.executor.now
        let stopped: [NodeID] = cluster.nodeIDs.filter { cluster.running[$0] == nil || cluster.isPaused($0) }
        // A loss of packets lasts until TCP has sent them again.
        let lagging: Set<NodeID> = recovering.filter(cluster.network.isBackedUp)
        // A slow disk is slow until the commit that it has begun ends.
        let writing: Set<NodeID> = recovering.filter { cluster.running[$0]?.storage.isBackedUp == true }
        let still = Set(stopped).subtracting(harm.impaired)
        let absent: Set<NodeID> = harm.absent.union(still)
        impaired = harm.impaired.union(impaired.intersection(lagging))
        recovering = recovering.filter { !hasCaughtUp($0) }.union(harm.nodes).union(absent).union(lagging).union(
            writing)
        // A fault of a link names one of its ends, but the other may be the one that has to be filled afterwards.
        recovering.formUnion(cluster.nodeIDs.filter { cluster.onNode($0) { $0.awaitsSnapshot } == true })
        if recovering.count > harm.tolerable { excusedAt = now }
        for node in cluster.nodeIDs {
            let views: [PartitionID: Node.ReplicaView] = cluster.onNode(node) { $0.replicaViews() } ?? [:]
            committed.merge(views.mapValues(\.commitIndex), uniquingKeysWith: max)
            let hasTwoBadLinks: Bool = harm.withBadLink.contains(node) && cluster.network.hasLingeringLoss(at: node)
            if absent.contains(node) || impaired.contains(node) || hasTwoBadLinks { absentAt[node] = now }
            // Any other node really leads, even if it drains, leaves, or was started before the end of its fault.
            guard !still.contains(node), !harm.cutOff.contains(node) else { continue }
            for partition in cluster.onNode(node, { $0.ledPartitions() }) ?? [] { ledAt[partition] = now }
        }
    }

    /// A replica counts as down while it is being filled or is behind.
    private func hasCaughtUp(_ node: NodeID) -> Bool {
        guard cluster.nodeIDs.contains(node) else { return true }
        return cluster.onNode(node) { [committed] in $0.hasCaughtUp(with: committed) } ?? false
    }
}
