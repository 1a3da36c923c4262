import NIOCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostCore
@testable import RoostSamples

@Suite("Peer frames")
struct PeerFrameCodecTests {
    @Test("Every kind of frame comes back as it was", arguments: 0..<24)
    func roundTrip(seed: Int) throws {
        var values = SampleSource(seed: 1 + UInt64(seed))
        for _ in 0..<60 {
            let frame = PeerFrameCodec.sample(from: &values)
            let wire = encoded { PeerFrameCodec.encode(frame, into: &$0) }
            #expect(try decodeFrame(wire) == frame)
        }
    }

    @Test("A body cut anywhere is an error, and never a frame", arguments: 0..<24)
    func truncation(seed: Int) {
        var values = SampleSource(seed: 100 + UInt64(seed))
        for _ in 0..<6 {
            let wire = encoded { PeerFrameCodec.encode(PeerFrameCodec.sample(from: &values), into: &$0) }
            for length in 4..<wire.readableBytes {
                var body = wire.getSlice(at: 4, length: length - 4) ?? ByteBuffer()
                #expect(throws: PeerCodecError.self) { try PeerFrameCodec.decode(&body) }
            }
        }
    }

    @Test("Bytes after the frame's value are an error", arguments: 0..<24)
    func trailing(seed: Int) {
        var values = SampleSource(seed: 200 + UInt64(seed))
        var wire = encoded { PeerFrameCodec.encode(PeerFrameCodec.sample(from: &values), into: &$0) }
        wire.moveReaderIndex(forwardBy: 4)
        wire.writeInteger(0, as: UInt8.self)
        #expect(throws: PeerCodecError.trailingBytes) { try PeerFrameCodec.decode(&wire) }
    }

    @Test("Changed bytes are refused or mean exactly what they say: 60,000 seeded cases")
    func mutations() {
        var values = SampleSource(seed: 300)
        for _ in 0..<3_000 {
            let wire = encoded { PeerFrameCodec.encode(PeerFrameCodec.sample(from: &values), into: &$0) }
            for _ in 0..<20 {
                var bytes = Array(wire.readableBytesView.dropFirst(4))
                for _ in 0...values.below(3) {
                    bytes[values.below(bytes.count)] = UInt8(
                        truncatingIfNeeded: values.generator.next() >> UInt64(values.below(64)))
                }
                expectCanonical(ByteBuffer(bytes: bytes))
            }
        }
    }

    @Test("Noise is refused or means exactly what it says: 40,000 seeded cases")
    func noise() {
        var values = SampleSource(seed: 400)
        let types: [UInt8] = [0x10, 0x11, 0x12, 0x13, 0x14, 0x20] + Array(0x30...0x33) + Array(0x40...0x46)
        for _ in 0..<40_000 {
            var bytes = [types[values.below(types.count)]]
            for _ in 0..<values.below(40) {
                bytes.append(UInt8(truncatingIfNeeded: values.generator.next()) >> UInt8(values.below(8)))
            }
            expectCanonical(ByteBuffer(bytes: bytes))
        }
    }

    /// Whatever is accepted encodes to the very bytes: there is one form of everything.
    private func expectCanonical(_ body: ByteBuffer) {
        var rest = body
        guard let frame = try? PeerFrameCodec.decode(&rest) else { return }
        var wire = encoded { PeerFrameCodec.encode(frame, into: &$0) }
        wire.moveReaderIndex(forwardBy: 4)
        if wire != body { Issue.record("\(hex(body)) was read as \(frame)") }
    }

    @Test("Frames are split where they end, however they arrive")
    func splitting() throws {
        var values = SampleSource(seed: 500)
        let frames = (0..<40).map { _ in PeerFrameCodec.sample(from: &values) }
        let stream = encoded { for frame in frames { PeerFrameCodec.encode(frame, into: &$0) } }
        var arrived = ByteBuffer()
        var decoded: [PeerFrame] = []
        for byte in stream.readableBytesView {
            arrived.writeInteger(byte)
            while var frame = try PeerFrameCodec.nextFrame(from: &arrived) {
                decoded.append(try PeerFrameCodec.decode(&frame))
            }
        }
        #expect(decoded == frames)
        #expect(arrived.readableBytes == 0)
    }

    @Test("A length above the bound is refused before its bytes arrive")
    func lengthBound() throws {
        var largest = ByteBuffer(integer: UInt32(PeerFrameCodec.maxFrame))
        #expect(try PeerFrameCodec.nextFrame(from: &largest) == nil)
        var above = ByteBuffer(integer: UInt32(PeerFrameCodec.maxFrame + 1))
        #expect(throws: PeerCodecError.frameTooLarge(PeerFrameCodec.maxFrame + 1)) {
            try PeerFrameCodec.nextFrame(from: &above)
        }
        var empty = ByteBuffer(integer: UInt32(0))
        #expect(throws: PeerCodecError.truncated) { try PeerFrameCodec.nextFrame(from: &empty) }
    }

    @Test("A frame that would be too long is not written")
    func tooLongToSend() {
        let command = ByteBuffer(repeating: 7, count: PeerFrameCodec.maxFrame)
        var buffer = ByteBuffer(string: "before")
        let frame = PeerFrame.propose([Proposal(id: 1, partition: 0, command: command)])
        #expect(PeerFrameCodec.encode(frame, into: &buffer) == false)
        #expect(buffer == ByteBuffer(string: "before"))
    }

    @Test("Whoever asked for what is too long hears that it is refused")
    func tooLongAnAnswer() throws {
        let content = ByteBuffer(repeating: 7, count: PeerFrameCodec.maxFrame)
        let replies = [
            ReadReply(id: 1, outcome: .answered(.success(content))),
            ReadReply(id: 2, outcome: .answered(.failure(.notMember))),
        ]
        var buffer = ByteBuffer()
        #expect(PeerFrameCodec.encode(.readReplies(replies), into: &buffer))
        var received: [ReadReply] = []
        while var frame = try PeerFrameCodec.nextFrame(from: &buffer) {
            guard case .readReplies(let part) = try PeerFrameCodec.decode(&frame) else { continue }
            received += part
        }
        #expect(received == [ReadReply(id: 1, outcome: .answered(.failure(.limitExceeded))), replies[1]])
    }

    @Test("A list that is too long for one frame goes in several")
    func longLists() throws {
        let proposals = (0..<5).map {
            Proposal(
                id: $0, partition: 0, command: ByteBuffer(repeating: UInt8($0), count: PeerFrameCodec.maxFrame / 3))
        }
        var buffer = ByteBuffer()
        #expect(PeerFrameCodec.encode(.propose(proposals), into: &buffer))
        var received: [Proposal] = []
        var frames = 0
        while var frame = try PeerFrameCodec.nextFrame(from: &buffer) {
            guard case .propose(let part) = try PeerFrameCodec.decode(&frame) else { continue }
            received += part
            frames += 1
        }
        #expect(received == proposals)
        #expect(frames == 3)
    }

    @Test("A count that the bytes cannot hold claims no memory")
    func hugeCounts() {
        for type: UInt8 in [0x20, 0x30, 0x31, 0x32, 0x33, 0x41, 0x42, 0x43, 0x44, 0x45, 0x46] {
            var body = ByteBuffer(bytes: [type, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01])
            #expect(throws: PeerCodecError.truncated) { try PeerFrameCodec.decode(&body) }
        }
    }

    @Test("Types that nobody knows are named in the error")
    func unknownType() {
        for type: UInt8 in [0, 1, 2, 3, 0x0f, 0x1c, 0x21, 0x35, 0x4f, 0xfe] {
            var body = ByteBuffer(bytes: [type, 0])
            #expect(throws: PeerCodecError.unknownFrame(type)) { try PeerFrameCodec.decode(&body) }
        }
    }

    /// Entries stay in memory for hours, and at an ordinary rate each comes in a read of its own.
    @Test("What comes of a frame keeps nothing of what the socket read", arguments: 0..<24)
    func ownsItsBytes(seed: Int) throws {
        var values = SampleSource(seed: 500 + UInt64(seed))
        let readBytes = 1 << 20
        for _ in 0..<20 {
            var read = ByteBufferAllocator().buffer(capacity: readBytes)
            PeerFrameCodec.encode(PeerFrameCodec.sample(from: &values), into: &read)
            let frame = try #require(try decodeFrame(read))
            // Decoded or passed on before the turn ends.
            if case .relayed = frame { continue }
            for buffer in buffers(in: frame) { #expect(buffer.storageCapacity < readBytes) }
        }
    }

    /// All that a value holds, at any depth.
    private func buffers(in value: Any) -> [ByteBuffer] {
        if let buffer = value as? ByteBuffer { return [buffer] }
        return Mirror(reflecting: value).children.flatMap { buffers(in: $0.value) }
    }

    @Test("What is left of a read takes no more than itself, twice at most")
    func theRestOfARead() {
        var buffer = ByteBufferAllocator().buffer(capacity: 1 << 16)
        buffer.writeRepeatingByte(7, count: 40_000)
        buffer.moveReaderIndex(forwardBy: 39_900)
        buffer.keepRest()
        #expect(buffer == ByteBuffer(repeating: 7, count: 100) && buffer.storageCapacity <= 200)
        buffer.moveReaderIndex(forwardBy: 100)
        buffer.keepRest()
        #expect(buffer.readableBytes == 0 && buffer.storageCapacity == 0)
    }
}
