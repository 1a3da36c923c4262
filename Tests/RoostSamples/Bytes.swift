import NIOCore

@testable import RoostChat
@testable import RoostCore
@testable import RoostProtocol

/// A value's encoding in a buffer of its own.
func encoded(_ encode: (inout ByteBuffer) -> Void) -> ByteBuffer {
    var buffer = ByteBuffer()
    encode(&buffer)
    return buffer
}

func hex(_ buffer: ByteBuffer) -> String {
    buffer.readableBytesView.map { byte in
        let text = String(byte, radix: 16)
        return byte < 16 ? "0" + text : text
    }.joined()
}

/// Nil where the text is not an even number of hex digits.
func bytes(fromHex text: some StringProtocol) -> ByteBuffer? {
    let digits = text.compactMap(\.hexDigitValue)
    guard digits.count == text.count, digits.count % 2 == 0 else { return nil }
    return ByteBuffer(
        bytes: stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) })
}

func decodeFrame(_ wire: ByteBuffer) throws -> PeerFrame? {
    var wire = wire
    guard var frame = try PeerFrameCodec.nextFrame(from: &wire) else { return nil }
    let decoded = try PeerFrameCodec.decode(&frame)
    guard wire.readableBytes == 0 else { throw PeerCodecError.trailingBytes }
    return decoded
}

extension PeerFrameCodec {
    /// A frame of any kind, named after its case.
    static func sample(from source: inout SampleSource) -> PeerFrame {
        let kind = source.pick(PeerFrame.kinds)
        let frame =
            (kind as? any FrameBody.Type)?.sample(using: &source)
            ?? (kind as! any FrameItem.Type).sample(using: &source)
        // Each kind of read already has a sample of its own, without a witness.
        if case .witnessedRead = frame { source.kinds = [] }
        source.kinds.insert(Mirror(reflecting: frame).children.first?.label ?? "\(frame)", at: 0)
        return frame
    }
}

extension ClientFrame {
    /// The frame as a client writes it.
    var text: ByteBuffer { (Mirror(reflecting: self).children.first?.value as? any TextFrame)?.text ?? ByteBuffer() }

    /// An operation of any kind, named after its `op`.
    static func sample(from source: inout SampleSource) -> ClientFrame {
        let operation = (source.pick(operations) as! any SampledOperation.Type).sample(using: &source)
        source.kinds = [operation.op]
        return operation.frame
    }
}

extension FrameBody {
    static func sample(using source: inout SampleSource) -> PeerFrame { source.sample(Self.self).frame }
}

extension FrameItem {
    static func sample(using source: inout SampleSource) -> PeerFrame { frame(source.sample()) }
}

extension HandshakeCodec {
    /// For tests: frames of all kinds.
    static func sample(from source: inout SampleSource) -> HandshakeFrame {
        source.sample { source throws(PeerCodecError) in
            try readBody(source.readTag("handshake frame", as: Tag.self), from: &source)
        }
    }
}
