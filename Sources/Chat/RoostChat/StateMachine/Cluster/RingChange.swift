package import NIOCore
package import RoostCore

/// A change of the *ring*, which is the list of the cluster's nodes. Like every command, it is accepted or refused when
/// its log entry is applied.
package enum RingChange: Sendable, Equatable {
    /// A node without data wants to join. The ring sets the member's `state` and `since` itself. In this command,
    /// `since` is the version of the ring that the proposing node knew.
    case join(RingMember)
    /// The node starts moving its replicas away. This is refused if the ring is no longer at `version`.
    case leaveAt(version: UInt64, NodeID)
    /// The node is removed, because it has given its replicas away or is gone permanently.
    case remove(NodeID)
    /// The node is removed, as by `remove`. This is refused if the ring is no longer at `version`.
    case removeAt(version: UInt64, NodeID)
    /// The node has a new address or protocol version. Whether it is active or leaving does not change.
    case move(RingMember)
}

extension RingChange: StoredCommand {
    private enum Tag: UInt8, WireTag {
        case join = 1
        case leaveAt = 2
        case remove = 3
        case removeAt = 4
        case move = 5
    }

    package static let tag = CommandTag(17, "changeRing")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .join(let member): buffer.write(Tag.join, member)
        case .leaveAt(let version, let node): buffer.write(Tag.leaveAt, version, node)
        case .remove(let node): buffer.write(Tag.remove, node)
        case .removeAt(let version, let node): buffer.write(Tag.removeAt, version, node)
        case .move(let member): buffer.write(Tag.move, member)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("ring change", as: Tag.self) {
        case .join: self = .join(try RingMember(reading: &buffer))
        case .leaveAt: self = .leaveAt(version: try buffer.readVarint(), try buffer.readNode())
        case .remove: self = .remove(try buffer.readNode())
        case .removeAt: self = .removeAt(version: try buffer.readVarint(), try buffer.readNode())
        case .move: self = .move(try RingMember(reading: &buffer))
        }
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let result = earlyAnswer(in: state, at: stamp) { return result }
        guard case .changed(let next)? = state.ring?.changed(by: self) else { return .rejected(.unavailable) }
        return next.adopt(in: &state, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        guard state.partition == 0 else { return .rejected(.invalid) }
        guard let ring = state.ring else { return nil }
        return switch ring.changed(by: self) {
        case .same: .done
        case .refused(let rejection): .rejected(rejection)
        case .changed: nil
        }
    }
}

extension Ring {
    package enum Outcome: Sendable, Equatable {
        case changed(Ring)
        /// The change is already in effect.
        case same
        case refused(Rejection)
    }

    package func changed(by change: RingChange) -> Outcome {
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
            moved.state = former.state
            moved.since = former.since
            moved.moved = former.moved
            if moved == former { return .same }
            if moved.peerAddress != former.peerAddress { moved.moved = version + 1 }
            return .changed(with(moved, in: former.state))
        }
    }

    private func joined(by wanted: RingMember) -> Outcome {
        guard wanted.isReachable else { return .refused(.invalid) }
        guard wanted.speaks >= speaks else { return .refused(.outdated) }
        let former = self[wanted.node]
        // A node must finish leaving before it can rejoin.
        if former?.state == .leaving { return .refused(.conflict) }
        // A request to join that was delayed in a paused node must not bring back a node that has joined and left
        // meanwhile. The rule applies only once all nodes speak protocol version 5, because older nodes do not know it
        // and all replicas must decide alike.
        if let former, former.state == .removed, speaks >= 5, wanted.since < former.since { return .refused(.conflict) }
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
