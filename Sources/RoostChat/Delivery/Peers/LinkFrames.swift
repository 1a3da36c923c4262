package import NIOCore
package import RoostCore

/// Measures the round trip.
package struct LinkPing: FrameBody, Sendable, Equatable, WireRecord {
    package var token: UInt64
    package init(_ token: UInt64) { self.token = token }

    static var tag: UInt8 { 0x13 }
    var frame: PeerFrame { .linkPing(self) }
    package static var fields: some WireFields<Self> { FieldList({ WireWord($0.token) }) { Self($0.value) } }
}

/// Returns the token of a `LinkPing`.
package struct LinkPong: FrameBody, Sendable, Equatable, WireRecord {
    package var token: UInt64
    package init(_ token: UInt64) { self.token = token }

    static var tag: UInt8 { 0x14 }
    var frame: PeerFrame { .linkPong(self) }
    package static var fields: some WireFields<Self> { FieldList({ WireWord($0.token) }) { Self($0.value) } }
}

/// What the sender's wall clock shows, counted from 1970.
package struct WallClock: FrameBody, Sendable, Equatable, WireRecord {
    package var microseconds: Int64
    package init(_ microseconds: Int64) { self.microseconds = microseconds }

    static var tag: UInt8 { 0x17 }
    var frame: PeerFrame { .clock(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.microseconds }, Self.init) }
}

/// The nodes that the sender can relay to. Sent whenever its links change.
package struct Reach: FrameBody, Sendable, Equatable, WireRecord {
    package var nodes: [NodeID]
    package init(_ nodes: [NodeID]) { self.nodes = nodes }

    static var tag: UInt8 { 0x15 }
    var frame: PeerFrame { .reaches(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.nodes }, Self.init) }
}

/// These users' sessions must end with 4401.
package struct RevokedUsers: FrameBody, Sendable, Equatable, WireRecord {
    package var users: [UserID]
    package init(_ users: [UserID]) { self.users = users }

    static var tag: UInt8 { 0x46 }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .revoked(self) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }
}

/// The sender takes no leadership until this link ends.
struct Draining: FrameBody, WireEmpty {
    static var tag: UInt8 { 0x16 }
    var frame: PeerFrame { .draining }
}

/// A frame from a future version. See `LaterCommand`.
struct LaterFrame: FrameBody, WireEmpty {
    static var tag: UInt8 { 0xff }
    var since: UInt16 { PeerFrameCodec.later }
    var frame: PeerFrame { .later }
}

/// A frame between two nodes that have lost their link, by way of one that has links with both.
package struct RelayedFrame: Sendable, Equatable {
    package var origin: NodeID
    package var target: NodeID
    /// Type and body of the frame, without its length.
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
        // Decoded or passed on before the turn ends.
        self.init(origin: try buffer.readNode(), target: try buffer.readNode(), payload: try buffer.readSharedBlob())
    }
}
