package import NIOCore

extension ByteBuffer {

    /// Keeps the unread bytes for the next socket read, in a small buffer, so that the last read's storage is freed.
    package mutating func keepRest() {
        guard readableBytes > 0 else { return self = ByteBuffer() }
        if readableBytes * 2 < storageCapacity { self = ByteBuffer(buffer: self) } else { discardReadBytes() }
    }
}
