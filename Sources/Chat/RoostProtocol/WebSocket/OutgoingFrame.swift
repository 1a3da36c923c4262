package import NIOCore

/// A text frame that waits to be written to a session's socket. A frame that delivers a message shares its bytes with
/// all other receivers of that message. The session's own delivery number is added only when the frame is copied into
/// the socket's buffer.
package struct OutgoingFrame: Sendable {
    private let bytes: ByteBuffer
    /// The delivery number and the operation that are written before `bytes`. It is nil if `bytes` is the whole frame.
    private let delivery: (n: UInt64, operation: MessageFrame.Operation)?
    /// The length of the frame's text, in bytes.
    package let count: Int

    package init(_ text: ByteBuffer) {
        bytes = text
        delivery = nil
        count = text.readableBytes
    }

    /// Creates a frame that delivers a message, with the delivery number `n`.
    /// - Parameter tail: the JSON that follows the delivery number, from `MessageFrame.encodeTail` or
    ///   `MessageUpdate.tail`.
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

    /// Encodes the frames as WebSocket frames, one after the other in a single buffer.
    package static func encode(_ frames: [OutgoingFrame]) -> ByteBuffer {
        var capacity = 0
        for place in frames.indices { capacity += frames[place].count + WebSocketFrames.maxHeader }
        var buffer = ByteBufferAllocator().buffer(capacity: capacity)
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
