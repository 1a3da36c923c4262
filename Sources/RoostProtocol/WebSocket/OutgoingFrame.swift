package import NIOCore

/// A text frame on its way to a session's socket. A delivery shares its bytes with all other receivers of the message,
/// and gets its number only when it is copied into the socket's buffer.
package struct OutgoingFrame: Sendable {
    private let bytes: ByteBuffer
    /// Nil if `bytes` is the whole frame.
    private let delivery: (n: UInt64, operation: MessageFrame.Operation)?
    /// The length of the frame's text.
    package let count: Int

    package init(_ text: ByteBuffer) {
        bytes = text
        delivery = nil
        count = text.readableBytes
    }

    /// - Parameter tail: from `MessageFrame.encodeTail`, or that of a `MessageUpdate`.
    package init(_ operation: MessageFrame.Operation, n: UInt64, tail: ByteBuffer) {
        bytes = tail
        delivery = (n, operation)
        count = MessageFrame.length(n: n, tail: tail)
    }

    package var text: ByteBuffer {
        var text = ByteBuffer()
        writeText(into: &text)
        return text
    }

    /// The frames as WebSocket frames, one after the other.
    package static func encode(_ frames: [OutgoingFrame]) -> ByteBuffer {
        var capacity = 0
        for place in frames.indices { capacity += frames[place].count + WebSocketFrames.maxHeader }
        var buffer: ByteBuffer = ByteBufferAllocator().buffer(capacity: capacity)
        for place in frames.indices {
            WebSocketFrames.writeHeader(.text, length: frames[place].count, into: &buffer)
            frames[place].writeText(into: &buffer)
        }
        return buffer
    }

    private func writeText(into buffer: inout ByteBuffer) {
        if let delivery {
            MessageFrame.write(delivery.operation, n: delivery.n, tail: bytes, into: &buffer)
        } else {
            buffer.writeImmutableBuffer(bytes)
        }
    }
}
