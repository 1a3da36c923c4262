package import NIOCore

/// The cluster's member list. Its changes are log entries of partition 0, so its versions have one order. The ring
/// states where replicas should be. Each partition's Raft configuration says where they really are, and is changed to
/// follow the ring.
package struct Ring: Sendable, Equatable {
    /// The version is 1 when the cluster is founded, and rises by one with each change.
    package var version: UInt64
    /// The members, sorted by node. Removed members stay listed, so that they can be told of their removal.
    package var members: [RingMember]
    /// The number of replicas of each partition. It is nil until an operator changes the number with which the cluster
    /// was founded.
    package var replication: UInt16?
    /// Whether an operator has said that this restored cluster replaces the old one, which ends its rehearsal.
    package var hasTakenOver: Bool = false
    package init(version: UInt64, members: [RingMember], replication: UInt16? = nil) {
        self.version = version
        self.replication = replication
        self.members = members.sorted { $0.node < $1.node }
    }
}

extension Ring: WireValue, BinaryCodable {
    /// Encodes the ring. Its optional fields come first, each as a number behind a marker: an empty ring of version 0,
    /// which no cluster has. The number 0 stands for `hasTakenOver`, and any other is `replication`.
    package func encode(into buffer: inout ByteBuffer) {
        for case let number? in [hasTakenOver ? 0 : nil, replication] {
            buffer.write(UInt64(0), [RingMember]())
            buffer.writeVarint(number)
        }
        buffer.write(version, members)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        var version = try buffer.readVarint()
        var members: [RingMember] = try buffer.readArray()
        var replication: UInt16?
        var hasTakenOver = false
        while version == 0, members.isEmpty {
            let number = try buffer.readVarint(as: UInt16.self, "replication")
            if number == 0 { hasTakenOver = true } else { replication = number }
            version = try buffer.readVarint()
            members = try buffer.readArray()
        }
        for (a, b) in zip(members, members.dropFirst()) where a.node >= b.node { throw .invalid("order of members") }
        self.init(version: version, members: members, replication: replication)
        self.hasTakenOver = hasTakenOver
    }
}

/// One node in the cluster's member list.
package struct RingMember: Sendable, Equatable {
    package enum State: UInt8, Sendable, Hashable, CaseIterable {
        case active = 0
        /// The node is handing its replicas to other nodes, and is removed when it has none left.
        case leaving = 1
        /// The node has left or was taken out. Whatever it sends is refused.
        case removed = 2
        package var name: String { "\(self)" }
    }
    package var node: NodeID
    /// The node's host name or IP address, without a port.
    package var host: String
    package var peerPort: UInt16
    /// The ports for clients and for administration are 0 if they are not known.
    package var clientPort: UInt16
    package var adminPort: UInt16
    package var state: State
    /// The highest version of the peer protocol that the node's build speaks.
    package var speaks: UInt16
    /// The version of the ring in which this member's `state` last changed.
    package var since: UInt64
    /// The version of the ring in which the node last announced a new address, or 0. An announced address overrides the
    /// one in `cluster.json`.
    package var moved: UInt64
    /// The name of the group of machines that may fail together with this node, such as a rack. If it is empty, the
    /// node's host is its zone.
    package var zone = ""
    package init(
        node: NodeID, host: String, peerPort: UInt16, clientPort: UInt16, adminPort: UInt16, state: State = .active,
        speaks: UInt16 = 1, since: UInt64 = 1, moved: UInt64 = 0
    ) {
        self.node = node
        self.host = host
        self.peerPort = peerPort
        self.clientPort = clientPort
        self.adminPort = adminPort
        self.state = state
        self.speaks = speaks
        self.since = since
        self.moved = moved
    }
    package var effectiveZone: String { zone.isEmpty ? host : zone }
    package var isReachable: Bool { !node.name.isEmpty && !host.isEmpty && peerPort > 0 }
    package var peerAddress: String { authority(host: host, port: peerPort) }
}

extension RingMember: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.write(node, host)
        buffer.writeInteger(peerPort)
        buffer.writeInteger(clientPort)
        buffer.writeInteger(adminPort)
        buffer.writeByte(state.rawValue)
        buffer.writeVarint(speaks)
        buffer.write(since, moved, zone)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            node: try buffer.readNode(), host: try buffer.readText("host", max: WireBounds.name),
            peerPort: try buffer.readFixed(), clientPort: try buffer.readFixed(), adminPort: try buffer.readFixed(),
            state: try buffer.readTag("member state"), speaks: try buffer.readVarint(as: UInt16.self, "version"),
            since: try buffer.readVarint(), moved: try buffer.readVarint())
        zone = try buffer.readText("zone", max: WireBounds.name)
    }
}

extension Ring {
    /// The most members that a ring has, not counting removed ones. Further nodes are refused.
    package static let maxMembers = 128
    /// The most removed members that are remembered. Beyond this number, the oldest are forgotten.
    package static let maxRemoved = 192

    package subscript(node: NodeID) -> RingMember? { members.first { $0.node == node } }
    /// The nodes that should hold replicas.
    package var active: [NodeID] { members.filter { $0.state == .active }.map(\.node) }
    /// The members that are active or leaving.
    package var present: [RingMember] { members.filter { $0.state != .removed } }
    /// The highest protocol version that all members speak. Nothing of a newer version is proposed or sent. This
    /// version never decreases, because logs may already contain entries that need it.
    package var speaks: UInt16 { present.map(\.speaks).min() ?? 1 }
    package var zones: [NodeID: String] {
        members.reduce(into: [:]) { $0[$1.node] = $1.effectiveZone }
    }
    package var removed: [NodeID] { members.filter { $0.state == .removed }.map(\.node) }

}
