import Foundation
import NIOCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostCore
@testable import RoostProtocol
@testable import RoostSamples

/// What a read is answered, with the read's tag before it: its type follows from what was asked.
private struct TaggedAnswer: WireValue, CustomStringConvertible {
    let tag: ReadTag
    let answer: any WireValue
    var description: String { "\(answer)" }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        tag = try buffer.readTag("read")
        answer = try tag.kind.readAnswer(from: &buffer)
    }

    func encode(into buffer: inout ByteBuffer) {
        buffer.writeByte(tag.rawValue)
        answer.encode(into: &buffer)
    }
}

extension DeclaredRead {
    fileprivate static func readAnswer(from buffer: inout some WireSource) throws(PeerCodecError) -> any WireValue {
        try Answer(reading: &buffer)
    }
}

/// Encodings as files. A difference means that nodes of two builds no longer understand each other, or that a log on
/// disk can no longer be read: so what is there changes only together with a new version
/// (`docs/internals/peer-protocol.md`). `ROOST_REWRITE_VECTORS=1 swift test --build-system native --filter VectorTests`
/// adds what is new and replaces what is read otherwise, to be reviewed as a diff. The fuzzer begins with them.
@Suite("Test vectors")
struct VectorTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Vectors")
    private static let rewrites = ProcessInfo.processInfo.environment["ROOST_REWRITE_VECTORS"] == "1"

    @Test func handshakes() throws {
        try check("handshake.txt", HandshakeCodec.sample, HandshakeCodec.encode) {
            try HandshakeCodec.nextFrame(from: &$0, limit: HandshakeCodec.maxJoined)
        }
    }

    @Test func frames() throws {
        try check("frames.txt", PeerFrameCodec.sample, { _ = PeerFrameCodec.encode($0, into: &$1) }) {
            guard var frame = try PeerFrameCodec.nextFrame(from: &$0) else { return nil }
            return try PeerFrameCodec.decode(&frame)
        }
    }

    @Test func clientFrames() throws {
        try check("client-frames.txt", ClientFrame.sample, { $1.writeImmutableBuffer($0.text) }) {
            try $0.readSlice(length: $0.readableBytes).map { try ClientFrame(parsing: $0, contentLimit: 1_000) }
        }
    }

    @Test func answers() throws {
        try check("answers.txt", { $0.sample() }, { $0.encode(into: &$1) }) { try $0.readWhole(TaggedAnswer.self) }
    }

    @Test func records() throws {
        try check("commands.txt", { $0.sample() }, { $0.encode(into: &$1) }) { try Command(decoding: &$0) }
        try check("stamped-command.txt", { $0.sample() }, { $0.encode(into: &$1) }, depth: 1) {
            try StampedCommand(decoding: &$0)
        }
        try check("results.txt", { $0.sample() }, { $0.encode(into: &$1) }) { try CommandResult(decoding: &$0) }
        try check("log-page.txt", { $0.sample() }, { $0.encode(into: &$1) }, depth: 1) { try LogPage(decoding: &$0) }
        try check("founding-record.txt", { $0.sample() }, { $0.encode(into: &$1) }) {
            try FoundingRecord(decoding: &$0)
        }
        try check(
            "raft-configuration.txt",
            { source -> RaftConfiguration in
                RaftConfiguration(voters: source.sample(), learners: source.sample(), tombstones: source.sample())
            }, { $0.encode(into: &$1) }
        ) { try RaftConfiguration(decoding: &$0) }
    }

    /// Lines of name, bytes and what they mean. There is one of each kind of value, as far as its first `depth` tags tell it.
    private func check<Value>(
        _ file: String, _ sample: (inout SampleSource) -> Value, _ encode: (Value, inout ByteBuffer) -> Void,
        depth: Int = 2, _ decode: (inout ByteBuffer) throws -> Value?
    ) throws {
        let url = Self.folder.appending(path: file)
        var lines: [String: String] = [:]
        for stored in try String(contentsOf: url, encoding: .utf8).split(separator: "\n") {
            let parts = stored.split(separator: " ", maxSplits: 2)
            let name = String(parts[0])
            lines[name] = try line(name, #require(bytes(fromHex: parts[1])), encode, decode)
            if !Self.rewrites {
                #expect(lines[name] == String(stored), "\(file): \(name) is read or written otherwise than before")
                lines[name] = String(stored)
            }
        }
        var source = SampleSource(seed: 1)
        source.listLength = 1
        for _ in 0..<20_000 {
            let value = sample(&source)
            let name = source.kinds.isEmpty ? "value" : source.kinds.prefix(depth).joined(separator: ".")
            guard lines[name] == nil else { continue }
            if !Self.rewrites { Issue.record("\(file) has no \(name)") }
            let written = line(name, encoded { encode(value, &$0) }, encode, decode)
            let text: String = try #require(written, "\(value)")
            lines[name] = text
        }
        guard Self.rewrites else { return }
        let text = lines.sorted { $0.key < $1.key }.map { $0.value + "\n" }.joined()
        try Data(text.utf8).write(to: url)
    }

    /// Nil where it can't be read.
    private func line<Value>(
        _ name: String, _ wire: ByteBuffer, _ encode: (Value, inout ByteBuffer) -> Void,
        _ decode: (inout ByteBuffer) throws -> Value?
    ) -> String? {
        var rest = wire
        guard let value = try? decode(&rest), rest.readableBytes == 0, encoded({ encode(value, &$0) }) == wire else {
            return nil
        }
        let text = "\(value)".replacing(/Roost(Base|Core|Model|Protocol|Chat)\./, with: "")
        return "\(name) \(hex(wire)) \(text)"
    }
}
