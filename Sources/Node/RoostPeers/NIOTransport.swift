package import Logging
package import NIOCore
internal import NIOPosix
package import RoostChat
package import RoostCore
package import RoostNode

/// The links to the other nodes over TCP, two connections ("lanes") to each. Everything happens on the core event
/// loop; calls from elsewhere are a programming error.
package final class NIOTransport: Transport {
    private let links: NIOLoopBound<PeerLinks>
    private let loop: any EventLoop

    /// Must be called on `loop`.
    package init(
        loop: any EventLoop, limits: PeerLimits, secret: ClusterSecret? = nil, tls: PeerTLS? = nil, seed: UInt64,
        logger: Logger
    ) {
        self.loop = loop
        links = NIOLoopBound(
            PeerLinks(loop: loop, limits: limits, secret: secret, tls: tls, seed: seed, logger: logger),
            eventLoop: loop)
    }

    /// Listens, and dials the nodes with a higher id.
    /// - Returns: the port listened on.
    /// - Throws: what binding throws.
    package func start(host: String, port: Int, events: any LinkEvents) async throws -> Int {
        let links = links
        let channel = try await ServerBootstrap(group: loop)
            .serverChannelOption(.backlog, value: 1_024)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.recvAllocator, value: PeerLinks.recvAllocator)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try PeerDoor.open(channel, links.value) }
            }
            .bind(host: host, port: port).get()
        try await loop.submit { links.value.start(listener: channel, events: events) }.get()
        return channel.localAddress?.port ?? port
    }

    /// Ends all links permanently.
    package func stop() async {
        let links = links
        try? await loop.submit { links.value.stop() }.get()
    }

    @discardableResult
    package func send(_ frames: [PeerFrame], to node: NodeID, lane: PeerLane) -> Bool {
        links.value[node]?.send(frames, lane: lane) ?? false
    }
    package func queuedBytes(to node: NodeID) -> Int { links.value[node]?.queuedBytes ?? 0 }
    package func reset(_ node: NodeID, reason: String) { links.value[node]?.reset(reason) }
    package func linkInfo() -> [LinkInfo] { links.value.info() }
    package func refusedPeers() -> [RefusedPeer] { links.value.refusals.recent(at: .now()) }
    package func peersChanged() { links.value.peersChanged() }
}

/// The bounds and times of links.
package struct PeerLimits: Sendable {
    /// Bytes of one lane handed over and not yet taken by the kernel; beyond it nothing more is taken.
    var maxQueueBytes: Int
    /// Accepted connections that have not yet named the cluster's CA or, without TLS, finished the handshake.
    var maxStrangers = 256
    /// Connections that have named the CA but not finished the handshake.
    var maxHandshakes = 64
    /// From the connection to the end of its handshake, and again until the other lane is there.
    var handshake = TimeAmount.seconds(5)
    /// Short, so that after a network cut we retry sooner than the kernel would.
    var connect = TimeAmount.seconds(1)
    /// Between two pings on a lane.
    var heartbeat = TimeAmount.seconds(1)
    /// A lane that hears nothing for so long is closed.
    var silence = TimeAmount.seconds(5)
    var minBackoff = TimeAmount.milliseconds(100)
    /// Together with `connect`, a link returns at most 1.5 s after the network does.
    var maxBackoff = TimeAmount.milliseconds(500)
    /// A node that has not been dialled for this long asks whether it is still a member. Like `maxBackoff`, it must be
    /// shorter than the time for which a node that restarts listens.
    var lookAfter = TimeAmount.milliseconds(400)
}
