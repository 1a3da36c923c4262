package import NIOCore

/// What a link carries before it is established: one frame in each direction.
package enum HandshakeFrame: Sendable, Equatable {
    /// From the end that dialled.
    case hello(HandshakeHello)
    /// The accepting end's answer to a hello.
    case accept(HandshakeHello)
    /// From either end, which then closes.
    case refuse(HandshakeRefusal)
    /// Random bytes: what the other end proves is bound to them. `HandshakeCodec.secretBytes` of them.
    case challenge([UInt8])
    /// Proves knowledge of the cluster's secret: a MAC of both hellos and both challenges.
    case proof([UInt8])
    /// Instead of a hello, from a blank node.
    case join(JoinHello)
    /// The node is admitted to the cluster.
    case joined(FoundingRecord, Ring)
}

/// The handshake's frames have the same shape as all others, and begin with the word ROOST and the range of versions:
/// so any two versions understand each other this far. The types 1, 2, 3 and what follows here never change.
package enum HandshakeCodec {
    /// The longest frame, in bytes after the length. It bounds the memory that a stranger can claim.
    package static let maxFrame = 1024
    /// The longest `joined` frame, which is accepted only after authentication.
    package static let maxJoined = 256 << 10
    /// Bytes of a challenge and of a proof.
    package static let secretBytes = 32

    enum Tag: UInt8 {
        case hello = 1
        case accept = 2
        case refuse = 3
        case challenge = 4
        case proof = 5
        case join = 6
        case joined = 7

        var head: [UInt8] { [rawValue] + magic }
    }

    private static let magic: [UInt8] = Array("ROOST".utf8)

    /// Writes the frame with its length.
    package static func encode(_ frame: HandshakeFrame, into buffer: inout ByteBuffer) {
        let start = buffer.writerIndex
        buffer.writeInteger(0, as: UInt32.self)
        switch frame {
        case .hello(let hello): write(hello, as: .hello, into: &buffer)
        case .accept(let hello): write(hello, as: .accept, into: &buffer)
        case .refuse(let refusal):
            buffer.writeBytes(Tag.refuse.head)
            buffer.writeByte(refusal.code.rawValue)
            buffer.writeText(refusal.text.prefix(utf8Bytes: WireBounds.name))
        case .challenge(let bytes): buffer.writeBytes(Tag.challenge.head + bytes)
        case .proof(let bytes): buffer.writeBytes(Tag.proof.head + bytes)
        case .join(let hello):
            buffer.writeBytes(Tag.join.head)
            buffer.writeInteger(hello.minVersion)
            buffer.writeInteger(hello.maxVersion)
            buffer.write(hello.cluster, hello.member)
        case .joined(let record, let ring):
            buffer.writeBytes(Tag.joined.head)
            buffer.write(record, ring)
        }
        buffer.setInteger(UInt32(buffer.writerIndex - start - 4), at: start)
    }

    private static func write(_ hello: HandshakeHello, as tag: Tag, into buffer: inout ByteBuffer) {
        buffer.writeBytes(tag.head)
        buffer.writeInteger(hello.minVersion)
        buffer.writeInteger(hello.maxVersion)
        buffer.write(hello.cluster, hello.clusterID, hello.node, hello.store, hello.epoch, hello.lane, hello.address)
    }

    /// The next whole frame, taken off the front; nil until it is there. Throws at the first bytes that no handshake
    /// begins with, before anything is gathered.
    package static func nextFrame(
        from buffer: inout ByteBuffer, limit: Int = maxFrame
    ) throws(PeerCodecError) -> HandshakeFrame? {
        if let length = buffer.getInteger(at: buffer.readerIndex, as: UInt32.self) {
            // Shorter than type, word and one more byte, or longer than any handshake: another protocol.
            guard length > magic.count + 1, length <= limit else { throw .notRoost }
        } else if let first = buffer.getInteger(at: buffer.readerIndex, as: UInt8.self), first != 0 {
            throw .notRoost
        }
        for (offset, byte) in magic.enumerated() {
            guard let found = buffer.getInteger(at: buffer.readerIndex + 5 + offset, as: UInt8.self) else { return nil }
            guard found == byte else { throw .notRoost }
        }
        guard var frame = try buffer.nextFrame(limit: limit) else { return nil }
        let tag: Tag = try frame.readTag("handshake frame")
        frame.moveReaderIndex(forwardBy: magic.count)
        let result = try readBody(tag, from: &frame)
        guard frame.readableBytes == 0 else { throw .trailingBytes }
        return result
    }

    static func readBody(
        _ tag: Tag, from source: inout some WireSource
    ) throws(PeerCodecError) -> HandshakeFrame {
        switch tag {
        case .hello: .hello(try readHello(&source))
        case .accept: .accept(try readHello(&source))
        case .refuse:
            .refuse(
                HandshakeRefusal(
                    code: try source.readTag("refusal"), text: try source.readText("reason", max: WireBounds.name)))
        case .challenge: .challenge(try readSecret(&source))
        case .proof: .proof(try readSecret(&source))
        case .join:
            .join(
                JoinHello(
                    minVersion: try source.readFixed(), maxVersion: try source.readFixed(),
                    cluster: try source.readText("cluster", max: WireBounds.name), member: try source.read()))
        case .joined: .joined(try source.read(), try source.read())
        }
    }

    private static func readSecret(_ source: inout some WireSource) throws(PeerCodecError) -> [UInt8] {
        var bytes: [UInt8] = []
        for _ in 0..<secretBytes { bytes.append(try source.readFixed()) }
        return bytes
    }

    private static func readHello(_ source: inout some WireSource) throws(PeerCodecError) -> HandshakeHello {
        HandshakeHello(
            minVersion: try source.readFixed(), maxVersion: try source.readFixed(),
            cluster: try source.readText("cluster", max: WireBounds.name), clusterID: try source.readUUID(),
            node: try source.readNode(), store: try source.read(), epoch: try source.readVarint(),
            lane: try source.readTag("lane"), address: try source.readText("address", max: WireBounds.name))
    }

}
