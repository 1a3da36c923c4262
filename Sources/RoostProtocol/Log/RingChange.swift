internal import NIOCore
public import RoostModel

/// Decided when applied, like every command.
public enum RingChange: Sendable, Equatable {
    /// A blank node wants to take part. Its state and version are given by the ring.
    case join(RingMember)
    /// The node starts moving its replicas away. Refused if the ring is no longer at `version`.
    case leaveAt(version: UInt64, NodeID)
    /// The node is out: it has given its replicas away, or it is gone permanently.
    case remove(NodeID)
    /// As `remove`, with a version as `leaveAt`.
    case removeAt(version: UInt64, NodeID)
    /// The node has a new address or protocol version. The ring keeps its state.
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

    static var tag: CommandTag { .changeRing }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .first }

    func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .join(let member): buffer.write(Tag.join, member)
        case .leaveAt(let version, let node): buffer.write(Tag.leaveAt, version, node)
        case .remove(let node): buffer.write(Tag.remove, node)
        case .removeAt(let version, let node): buffer.write(Tag.removeAt, version, node)
        case .move(let member): buffer.write(Tag.move, member)
        }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("ring change", as: Tag.self) {
        case .join: self = .join(try RingMember(reading: &buffer))
        case .leaveAt: self = .leaveAt(version: try buffer.readVarint(), try buffer.readNode())
        case .remove: self = .remove(try buffer.readNode())
        case .removeAt: self = .removeAt(version: try buffer.readVarint(), try buffer.readNode())
        case .move: self = .move(try RingMember(reading: &buffer))
        }
    }
}
