internal import NIOCore
internal import RoostCore

/// One kind of peer frame: its fields, its encoding and its traits.
protocol DeclaredFrame: WireValue, Sendable {
    /// The frame's first byte. Never reuse a number.
    static var tag: UInt8 { get }
    /// Whether a third node may forward it. Frames that depend on the state of a link stay on that link.
    static var mayBeRelayed: Bool { get }
    /// The protocol version that introduced it, if that is not the oldest. It is sent only once every node speaks that version.
    var since: UInt16 { get }
    static func decode(from buffer: inout ByteBuffer) throws(PeerCodecError) -> PeerFrame
}

extension DeclaredFrame {
    var since: UInt16 { PeerFrameCodec.oldest }
}

/// A value that fills a frame.
protocol FrameBody: DeclaredFrame {
    var frame: PeerFrame { get }
    /// The frames to send instead if this one is too long. Empty if it cannot be split.
    var parts: [PeerFrame] { get }
}

extension FrameBody {
    static var mayBeRelayed: Bool { false }
    var parts: [PeerFrame] { [] }
    static func decode(from buffer: inout ByteBuffer) throws(PeerCodecError) -> PeerFrame {
        try buffer.readWhole(Self.self).frame
    }
}

/// A value that shares a frame with others of its type.
protocol FrameItem: DeclaredFrame {
    static func frame(_ items: [Self]) -> PeerFrame
}

extension FrameItem {
    static var mayBeRelayed: Bool { true }
    static func decode(from buffer: inout ByteBuffer) throws(PeerCodecError) -> PeerFrame {
        frame(try buffer.readWhole())
    }
}

extension Array {
    /// Empty if there are fewer than two elements.
    var halves: [[Element]] { count < 2 ? [] : [Array(self[..<(count / 2)]), Array(self[(count / 2)...])] }
}
