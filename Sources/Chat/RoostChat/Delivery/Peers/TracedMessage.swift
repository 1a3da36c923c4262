package import NIOCore
public import RoostCore
package import RoostModel
package import RoostProtocol

/// A frame that asks a node to log what it does with a message, for distributed tracing. It is separate from the
/// message, so that the trace's ids are never stored.
package struct TracedMessage: FrameBody, Sendable, Equatable, WireRecord {
    package var parent: TraceParent
    package var sender: UserID
    package var id: MessageID
    package init(_ parent: TraceParent, sender: UserID, id: MessageID) {
        self.parent = parent
        self.sender = sender
        self.id = id
    }

    static var tag: UInt8 { 0x88 }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .trace(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.parent, $0.sender, $0.id) }, Self.init) }
}

extension TraceParent: WireValue {
    package func encode(into buffer: inout ByteBuffer) { buffer.write(trace, span) }
    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(trace: buffer.read(), span: buffer.read())
    }
}
