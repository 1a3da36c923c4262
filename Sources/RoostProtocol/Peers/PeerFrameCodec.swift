public import NIOCore
internal import RoostModel

/// The binary form of the frames between nodes: UInt32 length of what follows (big endian), UInt8 type, body.
/// `docs/peer-protocol.md` has every frame by its bytes.
public enum PeerFrameCodec {
    /// The versions of the protocol that this build speaks. A link uses the highest that both ends speak.
    public static let versions: ClosedRange<UInt16> = 1...1
    /// A future version that only simulated nodes speak.
    public static let later = UInt16.max
    /// Longest frame in bytes after the length; a longer one is refused before any of it is buffered.
    public static let maxFrame = 8 << 20

    private enum Tag: UInt8 {
        case swim = 0x10
        case presence = 0x11
        case founding = 0x12
        case linkPing = 0x13
        case linkPong = 0x14
        case reaches = 0x15
        case draining = 0x16
        case clock = 0x17
        case repair = 0x18
        case ring = 0x19
        case raft = 0x20
        case propose = 0x30
        case proposalResults = 0x31
        case read = 0x32
        case readReplies = 0x33
        case open = 0x40
        case opened = 0x41
        case unsubscribe = 0x42
        case deliver = 0x43
        case streamStatus = 0x44
        case acks = 0x45
        case revoked = 0x46
        case relayed = 0x47
        case tokensRevoked = 0x48
        case signals = 0x49
        case typing = 0x4a
        case receipts = 0x4b
        case conversationNews = 0x4c
        case later = 0xff
    }

    /// Writes the frame with its length. A list longer than `maxFrame` is split into several frames, and a single
    /// oversized read reply becomes a refusal. For any other oversized frame, writes nothing and returns false.
    @discardableResult
    public static func encode(_ frame: PeerFrame, into buffer: inout ByteBuffer) -> Bool {
        let start = buffer.writerIndex
        buffer.writeInteger(0, as: UInt32.self)
        let halves = write(frame, into: &buffer)
        let length = buffer.writerIndex - start - 4
        guard length <= maxFrame else {
            buffer.moveWriterIndex(to: start)
            if case .readReplies(let replies) = frame, replies.count == 1, let reply = replies.first {
                return encode(
                    .readReplies([ReadReply(id: reply.id, outcome: .answered(.failure(.limitExceeded)))]),
                    into: &buffer)
            }
            guard let (first, second) = halves else { return false }
            guard encode(first, into: &buffer), encode(second, into: &buffer) else {
                buffer.moveWriterIndex(to: start)
                return false
            }
            return true
        }
        buffer.setInteger(UInt32(length), at: start)
        return true
    }

    /// The next whole frame (type and body), taken off the front as a slice; nil until all of it is there.
    public static func nextFrame(from buffer: inout ByteBuffer) throws(PeerCodecError) -> ByteBuffer? {
        try split(&buffer, limit: maxFrame)
    }

    static func split(_ buffer: inout ByteBuffer, limit: Int) throws(PeerCodecError) -> ByteBuffer? {
        guard let length = buffer.getInteger(at: buffer.readerIndex, as: UInt32.self) else { return nil }
        guard length <= limit else { throw .frameTooLarge(Int(length)) }
        guard length > 0 else { throw .truncated }
        guard buffer.readableBytes >= 4 + Int(length) else { return nil }
        buffer.moveReaderIndex(forwardBy: 4)
        return buffer.readSlice(length: Int(length))
    }

    /// Decodes a type and body that fill the whole buffer. Only a relayed frame shares the buffer's storage.
    public static func decode(_ buffer: inout ByteBuffer) throws(PeerCodecError) -> PeerFrame {
        let type: UInt8 = try buffer.readFixed()
        guard let tag = Tag(rawValue: type) else { throw .unknownFrame(type) }
        let frame = try readBody(tag, from: &buffer)
        guard buffer.readableBytes == 0 else { throw .trailingBytes }
        return frame
    }

    /// Writes type and body. If the frame is a list that turns out too long, returns its two halves.
    private static func write(_ frame: PeerFrame, into buffer: inout ByteBuffer) -> (PeerFrame, PeerFrame)? {
        let start = buffer.writerIndex
        var halves: (PeerFrame, PeerFrame)?
        func put(_ tag: Tag, _ body: some WireValue) {
            buffer.writeByte(tag.rawValue)
            body.encode(into: &buffer)
        }
        func splitIfLong<Value>(_ list: [Value], _ make: ([Value]) -> PeerFrame) {
            guard buffer.writerIndex - start > maxFrame, list.count > 1 else { return }
            halves = (make(Array(list[..<(list.count / 2)])), make(Array(list[(list.count / 2)...])))
        }
        func putList<Value: WireValue>(_ tag: Tag, _ list: [Value], _ make: ([Value]) -> PeerFrame) {
            put(tag, list)
            splitIfLong(list, make)
        }
        switch frame {
        case .swim(let message): put(.swim, message)
        case .presence(let message): put(.presence, message)
        case .founding(let message): put(.founding, message)
        case .linkPing(let token): put(.linkPing, WireWord(token))
        case .linkPong(let token): put(.linkPong, WireWord(token))
        case .clock(let wall): put(.clock, wall)
        case .reaches(let nodes): put(.reaches, nodes)
        case .draining: buffer.writeByte(Tag.draining.rawValue)
        case .repair(let message):
            put(.repair, message)
            if case .rows(let partition, let rows) = message {
                splitIfLong(rows) { .repair(.rows(partition: partition, rows: $0)) }
            }
        case .ring(let message): put(.ring, message)
        case .raft(let envelopes): putList(.raft, envelopes, PeerFrame.raft)
        case .propose(let proposals): putList(.propose, proposals, PeerFrame.propose)
        case .proposalResults(let results): putList(.proposalResults, results, PeerFrame.proposalResults)
        case .read(let calls): putList(.read, calls, PeerFrame.read)
        case .readReplies(let replies): putList(.readReplies, replies, PeerFrame.readReplies)
        case .open(let request): put(.open, request)
        case .opened(let replies): putList(.opened, replies, PeerFrame.opened)
        case .unsubscribe(let ends): putList(.unsubscribe, ends, PeerFrame.unsubscribe)
        case .deliver(let batches): putList(.deliver, batches, PeerFrame.deliver)
        case .streamStatus(let statuses): putList(.streamStatus, statuses, PeerFrame.streamStatus)
        case .acks(let batches): putList(.acks, batches, PeerFrame.acks)
        case .revoked(let users): putList(.revoked, users, PeerFrame.revoked)
        case .tokensRevoked(let users): putList(.tokensRevoked, users, PeerFrame.tokensRevoked)
        case .signals(let signals): putList(.signals, signals, PeerFrame.signals)
        case .typing(let news): putList(.typing, news, PeerFrame.typing)
        case .receipts(let news): putList(.receipts, news, PeerFrame.receipts)
        case .conversationNews(let news): putList(.conversationNews, news, PeerFrame.conversationNews)
        case .relayed(let relayed): put(.relayed, relayed)
        case .later: buffer.writeByte(Tag.later.rawValue)
        }
        return halves
    }

    private static func readBody(
        _ tag: Tag, from buffer: inout some WireSource
    ) throws(PeerCodecError) -> PeerFrame {
        switch tag {
        case .swim: .swim(try buffer.read())
        case .presence: .presence(try buffer.read())
        case .founding: .founding(try buffer.read())
        case .linkPing: .linkPing(token: try buffer.readFixed())
        case .linkPong: .linkPong(token: try buffer.readFixed())
        case .clock: .clock(wall: try buffer.readFixed())
        case .reaches: .reaches(try buffer.read())
        case .draining: .draining
        case .repair: .repair(try buffer.read())
        case .ring: .ring(try buffer.read())
        case .raft: .raft(try buffer.read())
        case .propose: .propose(try buffer.read())
        case .proposalResults: .proposalResults(try buffer.read())
        case .read: .read(try buffer.read())
        case .readReplies: .readReplies(try buffer.read())
        case .open: .open(try buffer.read())
        case .opened: .opened(try buffer.read())
        case .unsubscribe: .unsubscribe(try buffer.read())
        case .deliver: .deliver(try buffer.read())
        case .streamStatus: .streamStatus(try buffer.read())
        case .acks: .acks(try buffer.read())
        case .revoked: .revoked(try buffer.read())
        case .tokensRevoked: .tokensRevoked(try buffer.read())
        case .signals: .signals(try buffer.read())
        case .typing: .typing(try buffer.read())
        case .receipts: .receipts(try buffer.read())
        case .conversationNews: .conversationNews(try buffer.read())
        case .relayed: .relayed(try buffer.read())
        case .later: .later
        }
    }

    /// For tests: frames of all kinds.
    static func sample(from source: inout SampleSource) -> PeerFrame {
        source.sample { source throws(PeerCodecError) in
            try readBody(source.readTag("frame", as: Tag.self), from: &source)
        }
    }
}
