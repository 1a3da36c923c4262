/// The two connections between a pair of nodes: bulk data never delays a probe.
///
/// On a single connection, probes and heartbeats would wait behind megabytes in the kernel's send buffer, where no
/// priority queue helps, and a busy node would look dead. UDP probes would need their own port, and could succeed while
/// the TCP connection is broken.
///
/// The lanes close together, so a probe tests both. Frames whose order matters, such as a stream and the frame that
/// opens it, must use the same lane. A full send queue closes the whole link, so it never leaves a gap in a stream.
package enum PeerLane: UInt8, Sendable, Hashable, CaseIterable, WireTag {
    /// SWIM, presence, votes, heartbeats: small and urgent.
    case control = 0
    /// Appends, proposals, deliveries.
    case bulk = 1
}

/// The first frame on a link, sent by both ends before anything else. The dialling end sends first; the other answers
/// with its own or with a `HandshakeRefusal`.
package struct HandshakeHello: Sendable, Equatable {
    /// The lowest and highest version of the peer protocol that the sender speaks, both included.
    package var minVersion: UInt16
    package var maxVersion: UInt16
    /// `cluster` of `cluster.json`.
    package var cluster: String
    /// `.zero` while the sender is blank: no founding record is stored there yet.
    package var clusterID: UUID128
    package var node: NodeID
    package var store: StoreID
    package var epoch: Epoch
    package var lane: PeerLane
    /// `host:peer_port` where the sender listens.
    package var address: String
    package init(
        minVersion: UInt16, maxVersion: UInt16, cluster: String, clusterID: UUID128, node: NodeID, store: StoreID,
        epoch: Epoch, lane: PeerLane, address: String
    ) {
        self.minVersion = minVersion
        self.maxVersion = maxVersion
        self.cluster = cluster
        self.clusterID = clusterID
        self.node = node
        self.store = store
        self.epoch = epoch
        self.lane = lane
        self.address = address
    }
}

/// Why a hello was refused; the link is closed after it.
package struct HandshakeRefusal: Error, Sendable, Equatable {
    package enum Code: UInt8, Sendable, Hashable, CaseIterable {
        /// `cluster` differs: a node of another cluster dialled a wrong port.
        case otherCluster = 1
        /// Same name, but founded separately. Their data must never mix.
        case otherFounding = 2
        case noCommonVersion = 3
        /// The node id is not a member of this cluster.
        case unknownNode = 4
        /// The other end claims this node's own id.
        case ownID = 5
        /// The node has already been seen with a higher epoch.
        case staleEpoch = 6
        /// The hello breaks a rule of form, such as a minimum version above the maximum.
        case malformed = 7
        /// The address dialled belongs to another node than the one expected there.
        case unexpectedNode = 8
        /// The lower node id dials, so that two nodes that dial each other at once keep one link.
        case wrongDirection = 9
        /// The node was taken out of the ring: it has no part in the cluster any more.
        case removedNode = 10
        /// The cluster has a secret, which the other end does not know or did not prove; or the other end has one, and
        /// this one has not.
        case secret = 11
        /// The request to join is refused.
        case notTakenIn = 12
        /// The request to join is refused for now, and may be retried.
        case notTakenInNow = 13
        /// The certificate does not match the node id in the hello.
        case certificate = 14
    }
    package var code: Code
    /// For the log of the other end; at most 255 bytes of UTF-8.
    package var text: String
    package init(code: Code, text: String) { (self.code, self.text) = (code, text) }
}

/// Sent instead of a hello by a blank node that wants to join.
package struct JoinHello: Sendable, Equatable {
    package var minVersion: UInt16
    package var maxVersion: UInt16
    /// `cluster` of its `cluster.json`; empty if it has none.
    package var cluster: String
    /// Its proposed entry in the ring.
    package var member: RingMember
    package init(minVersion: UInt16, maxVersion: UInt16, cluster: String, member: RingMember) {
        (self.minVersion, self.maxVersion, self.cluster, self.member) = (minVersion, maxVersion, cluster, member)
    }
}
