/// Whom this node links with: a pure decision on a received hello.
package struct LinkRules: Sendable, Equatable {
    /// Which end of the connection this node is.
    package enum Role: Sendable, Equatable {
        /// It dialled the address at which this node should listen.
        case dialled(NodeID)
        case accepted
    }

    package enum Decision: Sendable, Equatable {
        /// The highest version both speak.
        case accept(version: UInt16)
        case refuse(HandshakeRefusal)
    }

    /// How the refusal of a second process under one id ends.
    package static let sameID: String = "two nodes were started with the same id"

    package var cluster: String
    /// `.zero` while blank.
    package var clusterID: UUID128
    package var node: NodeID
    package var store: StoreID
    package var epoch: Epoch
    package var minVersion: UInt16
    package var maxVersion: UInt16
    /// `host:peer_port`.
    package var address: String
    /// The ids that may link: those of `cluster.json` and of the ring; sorted.
    package private(set) var knownNodes: [NodeID]
    /// Those that were taken out of the ring.
    package var removedNodes: [NodeID] = []
    /// Where the nodes listen that have a link now.
    package var linkedAddresses: [NodeID: String] = [:]

    package init(
        cluster: String, clusterID: UUID128 = .zero, node: NodeID, store: StoreID, epoch: Epoch, minVersion: UInt16,
        maxVersion: UInt16, address: String, knownNodes: [NodeID]
    ) {
        self.cluster = cluster
        self.clusterID = clusterID
        self.node = node
        self.store = store
        self.epoch = epoch
        self.minVersion = minVersion
        self.maxVersion = maxVersion
        self.address = address
        self.knownNodes = knownNodes.sorted()
    }

    /// The ring grew or shrank.
    package mutating func setKnownNodes(_ nodes: [NodeID]) { knownNodes = nodes.sorted() }

    /// Whether this node dials the other: the lower id does, so that two that dial at once do not end with two links.
    package func dials(_ other: NodeID) -> Bool { node < other }

    /// What this node says of itself.
    package func hello(lane: PeerLane) -> HandshakeHello {
        HandshakeHello(
            minVersion: minVersion, maxVersion: maxVersion, cluster: cluster, clusterID: clusterID, node: node,
            store: store, epoch: epoch, lane: lane, address: address)
    }

    /// Checks a hello, most basic mismatch first, so that a refusal names the first thing to fix. A blank node may link
    /// to a founded one, and will then join it. A founded node that says where it listens may link although it is
    /// unknown here, because it may have joined after the last ring that this node has seen.
    /// - Parameter latestEpoch: the highest epoch seen from that node, if any.
    package func decide(_ hello: HandshakeHello, role: Role, latestEpoch: Epoch?) -> Decision {
        guard hello.minVersion <= hello.maxVersion, !hello.node.name.isEmpty, hello.epoch > 0 else {
            return refuse(.malformed, "malformed hello: versions \(hello.minVersion) to \(hello.maxVersion)")
        }
        guard hello.cluster == cluster else {
            return refuse(.otherCluster, "this is cluster \(cluster), not \(hello.cluster)")
        }
        guard hello.clusterID == clusterID || hello.clusterID == .zero || clusterID == .zero else {
            return refuse(.otherFounding, difference(to: hello))
        }
        let version = min(maxVersion, hello.maxVersion)
        guard version >= minVersion, version >= hello.minVersion else {
            return .refuse(versionRefusal(of: hello.node, speaking: hello.maxVersion))
        }
        guard hello.node != node else {
            return refuse(.ownID, "\(node) is this node's own id: \(Self.sameID)")
        }
        if let linked = linkedAddresses[hello.node], !linked.isEmpty, !hello.address.isEmpty, linked != hello.address {
            return refuse(.ownID, "\(hello.node) runs at \(linked) already: \(Self.sameID)")
        }
        guard !removedNodes.contains(hello.node) else {
            return refuse(.removedNode, "\(hello.node) was removed from this cluster")
        }
        guard knownNodes.contains(hello.node) || hello.clusterID != .zero && !hello.address.isEmpty else {
            return refuse(.unknownNode, "\(hello.node) is not a node of this cluster; start a new node with --join")
        }
        switch role {
        case .dialled(let expected):
            guard hello.node == expected else {
                return refuse(.unexpectedNode, "\(expected) was expected here, not \(hello.node)")
            }
        case .accepted:
            guard !dials(hello.node) else {
                return refuse(.wrongDirection, "\(node) dials \(hello.node), not the other way round")
            }
        }
        if let latestEpoch, hello.epoch < latestEpoch {
            return refuse(
                .staleEpoch, "\(hello.node) has already reached epoch \(latestEpoch), so epoch \(hello.epoch) is stale")
        }
        return .accept(version: version)
    }

    /// Nil if the request to join may be passed to the node.
    package func decide(_ hello: JoinHello) -> HandshakeRefusal? {
        guard max(hello.minVersion, minVersion) <= min(hello.maxVersion, maxVersion) else {
            return versionRefusal(of: hello.member.node, speaking: hello.maxVersion)
        }
        guard hello.cluster.isEmpty || hello.cluster == cluster else {
            return refusal(.otherCluster, "this is cluster \(cluster), not \(hello.cluster)")
        }
        return nil
    }

    /// Both ends show this text, so it names the node whose version is too old.
    private func versionRefusal(of other: NodeID, speaking newest: UInt16) -> HandshakeRefusal {
        guard newest < minVersion else {
            return refusal(.noCommonVersion, "\(node) is too old for \(other): upgrade \(node)")
        }
        return refusal(.noCommonVersion, "\(other) \(HandshakeRefusal.tooOld)")
    }

    /// Both ends show this text, so it names the node with the former data if the ids tell which that is.
    private func difference(to hello: HandshakeHello) -> String {
        let isNewer: Bool = ClusterLineage.replaces(clusterID, hello.clusterID)
        guard isNewer || ClusterLineage.replaces(hello.clusterID, clusterID) else {
            return "this cluster was founded as \(clusterID), not \(hello.clusterID)"
        }
        return "\(isNewer ? hello.node : node) has the data of a former cluster, from before a restore or a recovery"
    }

    private func refuse(_ code: HandshakeRefusal.Code, _ text: String) -> Decision { .refuse(refusal(code, text)) }

    /// Texts are clipped to what a refusal may carry, between characters.
    private func refusal(_ code: HandshakeRefusal.Code, _ text: String) -> HandshakeRefusal {
        var clipped = text
        while clipped.utf8.count > 255 { clipped.removeLast() }
        return HandshakeRefusal(code: code, text: clipped)
    }
}

extension HandshakeRefusal {
    fileprivate static let tooOld =
        "is older than Roost 1.5: stop all nodes, install the new version on each, and start them again. "
        + "Without downtime, upgrade one release at a time"

    /// The reason as an operator needs it. If the older node is the one that refuses, it only names its versions.
    package var explanation: String {
        code == .noCommonVersion && text.hasPrefix("this node speaks versions") ? "that node \(Self.tooOld)" : text
    }
}
