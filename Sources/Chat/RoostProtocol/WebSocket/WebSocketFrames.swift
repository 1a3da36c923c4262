package import NIOCore
internal import RoostModel

/// Writes unfragmented frames (RFC 6455, section 5.1).
package enum WebSocketFrames {
    /// The longest header of an unmasked frame, in bytes.
    package static let maxHeader = 10

    /// - Parameter mask: four random bytes for a client's frame (section 5.3). A load generator may pass 0.
    package static func write(
        _ opcode: WebSocketOpcode, _ payload: ByteBuffer, mask: UInt32? = nil, into buffer: inout ByteBuffer
    ) {
        writeHeader(opcode, length: payload.readableBytes, isMasked: mask != nil, into: &buffer)
        var payload = payload
        if let mask {
            buffer.writeInteger(mask)
            WebSocketReader.unmask(&payload, mask)
        }
        buffer.writeImmutableBuffer(payload)
    }

    /// Writes what comes before the mask and the payload.
    static func writeHeader(
        _ opcode: WebSocketOpcode, length: Int, isMasked: Bool = false, into buffer: inout ByteBuffer
    ) {
        buffer.writeInteger(0x80 | opcode.rawValue)
        let flag: UInt8 = isMasked ? 0x80 : 0
        switch length {
        case ...125: buffer.writeInteger(flag | UInt8(length))
        case ...65_535:
            buffer.writeInteger(flag | 126)
            buffer.writeInteger(UInt16(length))
        default:
            buffer.writeInteger(flag | 127)
            buffer.writeInteger(UInt64(length))
        }
    }

    /// A close frame; the reason is clipped to the 123 bytes that it may have.
    package static func writeClose(code: UInt16?, reason: String, mask: UInt32? = nil, into buffer: inout ByteBuffer) {
        var payload = ByteBuffer()
        if let code {
            payload.writeInteger(code)
            payload.writeString(reason.prefix(utf8Bytes: 123))
        }
        write(.close, payload, mask: mask, into: &buffer)
    }
}
