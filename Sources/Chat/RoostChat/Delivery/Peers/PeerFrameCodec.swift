package import NIOCore
package import RoostCore

/// The binary form of the frames between nodes: UInt32 length of what follows (big endian), UInt8 type, body.
/// `docs/internals/peer-protocol.md` has the encodings, the version rules and the retired tags.
package enum PeerFrameCodec {
    /// The versions of the protocol that this build speaks. A link uses the highest that both ends speak.
    package static let versions: ClosedRange<UInt16> = 6...7
    /// The version that Roost 2.0 has introduced.
    package static let roost2: UInt16 = 7
    /// Every node that this build links with speaks this version, so only later additions must wait for an upgrade.
    package static var oldest: UInt16 { versions.lowerBound }
    /// A future version that only simulated nodes speak.
    package static let later = UInt16.max
    /// Longest frame in bytes after the length; a longer one is refused before any of it is buffered.
    package static let maxFrame = 8 << 20

    private static let byTag = (0...UInt8.max).map { tag in PeerFrame.kinds.first { $0.tag == tag } }

    /// Writes the frame with its length. A list longer than `maxFrame` is split into several frames, and a single
    /// oversized read reply becomes a refusal. For any other oversized frame, writes nothing and returns false.
    @discardableResult
    package static func encode(_ frame: PeerFrame, into buffer: inout ByteBuffer) -> Bool {
        let start = buffer.writerIndex
        buffer.writeInteger(0, as: UInt32.self)
        // The writer borrows the buffer: a second reference would make it copy the bytes.
        var writer = Writer(end: start + 4 + maxFrame)
        swap(&writer.buffer, &buffer)
        frame.accept(&writer)
        swap(&writer.buffer, &buffer)
        let length = buffer.writerIndex - start - 4
        guard length <= maxFrame else {
            buffer.moveWriterIndex(to: start)
            if case .readReplies(let replies) = frame, replies.count == 1, let reply = replies.first {
                return encode(
                    .readReplies([ReadReply(id: reply.id, outcome: .answered(.failure(.limitExceeded)))]),
                    into: &buffer)
            }
            guard !writer.parts.isEmpty, writer.parts.allSatisfy({ encode($0, into: &buffer) }) else {
                buffer.moveWriterIndex(to: start)
                return false
            }
            return true
        }
        buffer.setInteger(UInt32(length), at: start)
        return true
    }

    /// The next whole frame (type and body), taken off the front as a slice; nil until all of it is there.
    package static func nextFrame(from buffer: inout ByteBuffer) throws(PeerCodecError) -> ByteBuffer? {
        try buffer.nextFrame(limit: maxFrame)
    }

    /// Decodes a type and body that fill the whole buffer. Only a relayed frame shares the buffer's storage.
    package static func decode(_ buffer: inout ByteBuffer) throws(PeerCodecError) -> PeerFrame {
        let type: UInt8 = try buffer.readFixed()
        guard let kind = byTag[Int(type)] else { throw .unknownFrame(type) }
        return try kind.decode(from: &buffer)
    }

    /// Writes type and body.
    private struct Writer: FrameVisitor {
        var buffer = ByteBuffer()
        /// The writer index beyond which the frame is too long.
        let end: Int
        /// What to write instead in that case.
        var parts: [PeerFrame] = []

        mutating func visit<Body: FrameBody>(_ body: Body) {
            if !write(body, as: Body.self) { parts = body.parts }
        }

        mutating func visit<Item: FrameItem>(_ items: [Item]) {
            if !write(items, as: Item.self) { parts = items.halves.map(Item.frame) }
        }

        private mutating func write<Kind: DeclaredFrame>(_ body: some WireValue, as kind: Kind.Type) -> Bool {
            assert(byTag[Int(Kind.tag)] == kind, "\(kind) is not in PeerFrame.kinds, or its tag is taken")
            buffer.writeByte(Kind.tag)
            body.encode(into: &buffer)
            return buffer.writerIndex <= end
        }
    }

}
