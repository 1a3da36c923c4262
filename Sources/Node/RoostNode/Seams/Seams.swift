package import NIOCore
package import RoostChat
package import RoostCore
package import RoostProtocol

/// Injected time and timers. All of a node's callbacks run on its core executor.
package protocol NodeClock: AnyObject, Sendable {
    /// Monotonic, nanoseconds; counts suspended time.
    func now() -> UInt64
    /// Wall clock, microseconds since 1970.
    func wall() -> Int64
    /// Runs `body` on the core executor `after` nanoseconds from now.
    @discardableResult
    func schedule(after: UInt64, _ body: @escaping @Sendable () -> Void) -> any ScheduledTimer
    /// Runs `body` after the events at hand. It cannot be cancelled, which makes it cheaper than a timer.
    func soon(_ body: @escaping @Sendable () -> Void)
}

extension NodeClock {
    package func soon(_ body: @escaping @Sendable () -> Void) { schedule(after: 0, body) }
}

package protocol ScheduledTimer: Sendable {
    func cancel()
}

/// The links to other nodes. Implementations do the dialling, the handshake and the framing; they call the node back
/// (`LinkEvents`) on its core executor.
package protocol Transport: AnyObject, Sendable {
    /// Hands frames over in order, in one batch. False if there is no link, or its queue is full: then nothing of
    /// the batch is sent.
    @discardableResult
    func send(_ frames: [PeerFrame], to node: NodeID, lane: PeerLane) -> Bool
    /// Bytes handed over and not yet taken by the kernel.
    func queuedBytes(to node: NodeID) -> Int
    /// Closes the link, if any, so that it is re-established.
    func reset(_ node: NodeID, reason: String)
    func linkInfo() -> [LinkInfo]
    /// The identity's `peers` have changed: connect to new ones and disconnect from removed ones.
    func peersChanged()
    /// The nodes that have lately asked for a link in vain, sorted by id.
    func refusedPeers() -> [RefusedPeer]
}

extension Transport {
    package func refusedPeers() -> [RefusedPeer] { [] }
}

package struct RefusedPeer: Sendable, Equatable {
    package var node: NodeID
    package var reason: String
    package init(node: NodeID, reason: String) { (self.node, self.reason) = (node, reason) }
}

package struct LinkInfo: Sendable {
    package var node: NodeID
    package var connected: Bool
    package var store: StoreID?
    package var epoch: Epoch?
    package var bytesIn: UInt64
    package var bytesOut: UInt64
    package var framesIn: UInt64
    package var framesOut: UInt64
    package var queuedBytes: Int
    package var roundTripMicroseconds: UInt64?
    /// Why the last attempt failed or the link ended, if it did.
    package var lastError: String?
    /// Whether frames go through a third node. The node fills this in.
    package var isRelayed: Bool = false
    package init(
        node: NodeID, connected: Bool, store: StoreID? = nil, epoch: Epoch? = nil, bytesIn: UInt64 = 0,
        bytesOut: UInt64 = 0, framesIn: UInt64 = 0, framesOut: UInt64 = 0, queuedBytes: Int = 0,
        roundTripMicroseconds: UInt64? = nil, lastError: String? = nil
    ) {
        self.node = node
        self.connected = connected
        self.store = store
        self.epoch = epoch
        self.bytesIn = bytesIn
        self.bytesOut = bytesOut
        self.framesIn = framesIn
        self.framesOut = framesOut
        self.queuedBytes = queuedBytes
        self.roundTripMicroseconds = roundTripMicroseconds
        self.lastError = lastError
    }
}

/// The other end of a link, as its handshake identified it.
package struct LinkPeer: Sendable, Equatable {
    package var node: NodeID
    package var store: StoreID
    package var epoch: Epoch
    /// `.zero` while the peer is blank.
    package var clusterID: UUID128
    package var address: String
    /// The highest version of the peer protocol that it speaks.
    package var speaks: UInt16
    package init(
        node: NodeID, store: StoreID, epoch: Epoch, clusterID: UUID128, address: String,
        speaks: UInt16 = PeerFrameCodec.versions.upperBound
    ) {
        self.speaks = speaks
        self.node = node
        self.store = store
        self.epoch = epoch
        self.clusterID = clusterID
        self.address = address
    }

    package init(_ hello: HandshakeHello) {
        self.init(
            node: hello.node, store: hello.store, epoch: hello.epoch, clusterID: hello.clusterID,
            address: hello.address, speaks: hello.maxVersion)
    }
}

/// What a transport tells its node; called on the core executor only.
package protocol LinkEvents: AnyObject, Sendable {
    /// This node's identity for handshakes, and the peers that it knows.
    func identity() -> LinkIdentity
    /// Both lanes are up.
    func linkUp(_ peer: LinkPeer)
    func linkDown(_ node: NodeID, reason: String)
    /// Frames of one read, in order.
    func received(_ frames: [PeerFrame], from node: NodeID)
    /// A blank node that knows the cluster's secret asks to join.
    func join(_ member: RingMember, _ done: @escaping @Sendable (Result<JoinGrant, RingRefusal>) -> Void)
    /// An authenticated peer reports that this node was removed from the ring.
    func refusedAsRemoved()
    /// An authenticated peer announces a new address, or one that this node does not know says where it listens.
    func found(_ node: NodeID, at address: String)
    /// An authenticated node of another cluster with the same name was refused.
    func metOtherCluster(_ peer: LinkPeer)
}

package struct LinkIdentity: Sendable, Equatable {
    package var cluster: String
    package var clusterID: UUID128
    package var node: NodeID
    package var store: StoreID
    package var epoch: Epoch
    package var address: String
    /// This node listens elsewhere than the others know.
    package var hasMoved = false
    /// The highest version that it speaks.
    package var speaks = PeerFrameCodec.versions.upperBound
    /// Everybody who may connect, with the address to dial.
    package var peers: [NodeID: String]
    /// Other addresses to try in turn.
    package var alternatives: [NodeID: [String]] = [:]
    /// Those that were taken out of the ring.
    package var removed: [NodeID] = []
    /// Peers that only `cluster.json` lists. They are called, but link only if they belong to this cluster.
    package var unlisted: [NodeID] = []
    /// This node is out of the ring. It keeps its links to say goodbye, but a new one would only be refused.
    package var hasLeft: Bool = false

    /// What real and simulated handshakes decide by.
    package var rules: LinkRules {
        var rules: LinkRules = LinkRules(
            cluster: cluster, clusterID: clusterID, node: node, store: store, epoch: epoch,
            minVersion: PeerFrameCodec.versions.lowerBound, maxVersion: speaks, address: address,
            knownNodes: peers.keys.filter { !unlisted.contains($0) })
        rules.removedNodes = removed
        return rules
    }
}

/// The socket of a session; called on the core executor only.
package protocol SessionSocket: AnyObject, Sendable {
    /// Writes text frames, in order, and flushes once.
    func write(_ frames: [OutgoingFrame])
    /// A WebSocket ping; its pong comes back with the same payload, by `SessionEvents.pong`.
    func ping(_ payload: ByteBuffer)
    /// Sends a close frame and closes within a deadline.
    func close(code: UInt16, reason: String)
    /// False while the socket's buffer is above its high-water mark.
    var isWritable: Bool { get }
    /// Pauses or resumes reading from the socket.
    func setReading(_ reading: Bool)
}

/// One session as its socket sees it; called on the core executor only.
package protocol SessionEvents: AnyObject, Sendable {
    /// Text frames of one read, in order; each is valid UTF-8 and within `max_frame`.
    func received(_ frames: [ByteBuffer])
    func pong(_ payload: ByteBuffer)
    func writabilityChanged()
    /// The socket is gone, whoever closed it.
    func closed()
}
