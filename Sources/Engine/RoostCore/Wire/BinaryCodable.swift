public import NIOCore

/// A value that other modules store or pass on as bytes. A `WireValue` only has to declare the conformance.
public protocol BinaryCodable {
    func encode(into buffer: inout ByteBuffer)
    /// Decodes a value that fills the whole buffer. The content of a send shares the buffer's storage.
    init(decoding buffer: inout ByteBuffer) throws(PeerCodecError)
}

extension BinaryCodable {
    public var encoded: ByteBuffer {
        var buffer = ByteBuffer()
        encode(into: &buffer)
        return buffer
    }

    public static func decoded(_ bytes: ByteBuffer) throws(PeerCodecError) -> Self {
        var bytes = bytes
        return try Self(decoding: &bytes)
    }
}

extension WireValue {
    public init(decoding buffer: inout ByteBuffer) throws(PeerCodecError) { self = try buffer.readWhole() }
}
