package import NIOCore
package import RoostCore

/// A frame that measures the round-trip time of the link between two nodes.
package struct LinkPing: FrameBody, Sendable, Equatable, WireRecord {
    package var token: UInt64
    package init(_ token: UInt64) { self.token = token }

    static var tag: UInt8 { 0x13 }
    var frame: PeerFrame { .linkPing(self) }
    package static var fields: some WireFields<Self> { FieldList({ WireWord($0.token) }) { Self($0.value) } }
}

/// The reply to a `LinkPing`, with the same token.
package struct LinkPong: FrameBody, Sendable, Equatable, WireRecord {
    package var token: UInt64
    package init(_ token: UInt64) { self.token = token }

    static var tag: UInt8 { 0x14 }
    var frame: PeerFrame { .linkPong(self) }
    package static var fields: some WireFields<Self> { FieldList({ WireWord($0.token) }) { Self($0.value) } }
}

/// A frame with the time on the sending node's wall clock, in microseconds since 1970.
package struct WallClock: FrameBody, Sendable, Equatable, WireRecord {
    package var microseconds: Int64
    package init(_ microseconds: Int64) { self.microseconds = microseconds }

    static var tag: UInt8 { 0x17 }
    var frame: PeerFrame { .clock(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.microseconds }, Self.init) }
}

/// A frame that lists the nodes to which the sender can relay frames. A node sends it whenever its links change.
package struct Reach: FrameBody, Sendable, Equatable, WireRecord {
    package var nodes: [NodeID]
    package init(_ nodes: [NodeID]) { self.nodes = nodes }

    static var tag: UInt8 { 0x15 }
    var frame: PeerFrame { .reaches(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.nodes }, Self.init) }
}

/// A frame that tells a node to close the listed users' sessions with the WebSocket code 4401, which makes clients log
/// in again.
package struct RevokedUsers: FrameBody, Sendable, Equatable, WireRecord {
    package var users: [UserID]
    package init(_ users: [UserID]) { self.users = users }

    static var tag: UInt8 { 0x46 }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .revoked(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// A frame that says that the sender is draining, so that it takes no leadership of partitions until this link ends.
struct Draining: FrameBody, WireEmpty {
    static var tag: UInt8 { 0x16 }
    var frame: PeerFrame { .draining }
}

/// Stands for a frame of a future protocol version. Simulations use it to test that no node is sent a frame which it
/// cannot read.
struct LaterFrame: FrameBody, WireEmpty {
    static var tag: UInt8 { 0xff }
    var since: UInt16 { PeerFrameCodec.later }
    var frame: PeerFrame { .later }
}

/// A frame between two nodes that have lost their link. It is forwarded by a third node that has links with both.
package struct RelayedFrame: Sendable, Equatable {
    package var origin: NodeID
    package var target: NodeID
    /// The type and body of the inner frame, without its length.
    package var payload: ByteBuffer
    package init(origin: NodeID, target: NodeID, payload: ByteBuffer) {
        self.origin = origin
        self.target = target
        self.payload = payload
    }
}

extension RelayedFrame: FrameBody {
    static var tag: UInt8 { 0x47 }
    var frame: PeerFrame { .relayed(self) }

    package func encode(into buffer: inout ByteBuffer) { buffer.write(origin, target, payload) }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        // The payload may share the socket's buffer, because it is decoded or forwarded in the same turn of the event
        // loop.
        self.init(origin: try buffer.readNode(), target: try buffer.readNode(), payload: try buffer.readSharedBlob())
    }
}
