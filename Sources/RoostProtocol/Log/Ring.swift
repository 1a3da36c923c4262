public import NIOCore
public import RoostModel

/// The cluster's member list. Changes are entries of partition 0, so its versions have one order. It states the goal:
/// each partition's Raft configuration says where replicas really are, and follows the ring.
public struct Ring: Sendable, Equatable {
    /// 1 as founded, then one more with each change.
    public var version: UInt64
    /// Sorted by node. Removed members stay listed, so that they can be told of their removal.
    public var members: [RingMember]
    public init(version: UInt64, members: [RingMember]) {
        self.version = version
        self.members = members.sorted { $0.node < $1.node }
    }
}

extension Ring: StoredCommand, BinaryCodable {
    static var tag: CommandTag { .foundRing }
    var home: HomePartition { .first }

    public func encode(into buffer: inout ByteBuffer) { buffer.write(version, members) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let version = try buffer.readVarint()
        let members: [RingMember] = try buffer.readArray()
        for (a, b) in zip(members, members.dropFirst()) where a.node >= b.node { throw .invalid("order of members") }
        self.init(version: version, members: members)
    }
}

public struct RingMember: Sendable, Equatable {
    public enum State: UInt8, Sendable, Hashable, CaseIterable {
        case active = 0
        /// It gives its replicas away, and goes when it has none left.
        case leaving = 1
        /// It left, or was taken out; whatever comes from it is refused.
        case removed = 2
        public var name: String { "\(self)" }
    }
    public var node: NodeID
    /// A name or an address, without port.
    public var host: String
    public var peerPort: UInt16
    /// 0 if they are not known.
    public var clientPort: UInt16
    public var adminPort: UInt16
    public var state: State
    /// The highest version of the peer protocol that its build speaks.
    public var speaks: UInt16
    /// The version in which its state changed last.
    public var since: UInt64
    /// The version in which it last announced a new address, or 0. That address overrides `cluster.json`.
    public var moved: UInt64
    /// What fails together with it, such as a rack. Empty: its host.
    public var zone = ""
    public init(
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
    public var effectiveZone: String { zone.isEmpty ? host : zone }
    var isReachable: Bool { !node.name.isEmpty && !host.isEmpty && peerPort > 0 }
    public var peerAddress: String { host.contains(":") ? "[\(host)]:\(peerPort)" : "\(host):\(peerPort)" }
}

extension RingMember: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        buffer.write(node, host)
        buffer.writeInteger(peerPort)
        buffer.writeInteger(clientPort)
        buffer.writeInteger(adminPort)
        buffer.writeByte(state.rawValue)
        buffer.writeVarint(speaks)
        buffer.write(since, moved, zone)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            node: try buffer.readNode(), host: try buffer.readText("host", max: WireBounds.name),
            peerPort: try buffer.readFixed(), clientPort: try buffer.readFixed(), adminPort: try buffer.readFixed(),
            state: try buffer.readTag("member state"), speaks: try buffer.readVarint(as: UInt16.self, "version"),
            since: try buffer.readVarint(), moved: try buffer.readVarint())
        zone = try buffer.readText("zone", max: WireBounds.name)
    }
}

extension Ring {
    /// Members that are not removed.
    public static let maxMembers = 128
    /// Removed ones that are remembered; then the oldest are forgotten.
    public static let maxRemoved = 192

    public enum Outcome: Sendable, Equatable {
        case changed(Ring)
        /// The change is already in effect.
        case same
        case refused(Rejection)
    }

    public subscript(node: NodeID) -> RingMember? { members.first { $0.node == node } }
    /// Those that should hold replicas.
    public var active: [NodeID] { members.filter { $0.state == .active }.map(\.node) }
    /// Members that are active or leaving.
    public var present: [RingMember] { members.filter { $0.state != .removed } }
    /// The highest protocol version that all members speak. Nothing newer is proposed or sent. It never decreases,
    /// because logs may already contain entries of that version.
    public var speaks: UInt16 { present.map(\.speaks).min() ?? 1 }
    public var zones: [NodeID: String] {
        members.reduce(into: [:]) { $0[$1.node] = $1.effectiveZone }
    }
    public var removed: [NodeID] { members.filter { $0.state == .removed }.map(\.node) }

    public func changed(by change: RingChange) -> Outcome {
        switch change {
        case .join(let wanted): return joined(by: wanted)
        case .leaveAt(let version, let node):
            guard let member = self[node] else { return .refused(.invalid) }
            guard member.state == .active else { return .same }
            guard active.contains(where: { $0 != node }) else { return .refused(.notAllowed) }
            return version == self.version ? .changed(with(member, in: .leaving)) : .refused(.conflict)
        case .remove(let node):
            guard let member = self[node] else { return .refused(.invalid) }
            guard member.state != .removed else { return .same }
            guard active.contains(where: { $0 != node }) else { return .refused(.notAllowed) }
            return .changed(with(member, in: .removed))
        case .removeAt(let version, let node):
            let outcome = changed(by: .remove(node))
            if case .changed = outcome, version != self.version { return .refused(.conflict) }
            return outcome
        case .move(let wanted):
            guard let former = self[wanted.node], former.state != .removed, wanted.isReachable else {
                return .refused(.invalid)
            }
            guard wanted.speaks >= speaks else { return .refused(.outdated) }
            var moved = wanted
            (moved.state, moved.since, moved.moved) = (former.state, former.since, former.moved)
            if moved == former { return .same }
            if moved.peerAddress != former.peerAddress { moved.moved = version + 1 }
            return .changed(with(moved, in: former.state))
        }
    }

    private func joined(by wanted: RingMember) -> Outcome {
        guard wanted.isReachable else { return .refused(.invalid) }
        guard wanted.speaks >= speaks else { return .refused(.outdated) }
        let former = self[wanted.node]
        // It must finish leaving before it can rejoin.
        if former?.state == .leaving { return .refused(.conflict) }
        if let former, former.state == .active {
            var same = wanted
            same.state = .active
            same.since = former.since
            same.moved = former.moved
            return same == former ? .same : .changed(with(same, in: .active))
        }
        guard present.count < Self.maxMembers else { return .refused(.limitExceeded) }
        var new = wanted
        new.moved = 0
        return .changed(with(new, in: .active))
    }

    private func with(_ member: RingMember, in state: RingMember.State) -> Ring {
        var next = self
        next.version += 1
        var member = member
        if self[member.node]?.state != state { member.since = next.version }
        member.state = state
        next.members.removeAll { $0.node == member.node }
        let removed = next.members.filter { $0.state == .removed }
        if removed.count >= Self.maxRemoved, let oldest = removed.min(by: { $0.since < $1.since }) {
            next.members.removeAll { $0.node == oldest.node }
        }
        let place = next.members.firstIndex { $0.node > member.node } ?? next.members.count
        next.members.insert(member, at: place)
        return next
    }
}
