import NIOCore
import RoostModel

@testable import RoostChat
@testable import RoostCore
@testable import RoostProtocol

/// Generates values of any decodable type from a seed, for test vectors, round trips and the fuzzer's corpus. Numbers
/// have every width; lists, texts and blobs are short.
struct SampleSource: WireSource {
    var generator: SeededGenerator
    /// Values in a list; nil for up to three.
    var listLength: Int?
    /// The tags that were drawn, outermost first. They name the sample.
    var kinds: [String] = []

    init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    mutating func sample<Value: WireValue>(_ type: Value.Type = Value.self) -> Value {
        sample { source throws(PeerCodecError) in try Value(reading: &source) }
    }

    /// Retries until the fields satisfy the type's rules.
    mutating func sample<Value>(_ read: (inout Self) throws(PeerCodecError) -> Value) -> Value {
        while true {
            kinds = []
            if let value = try? read(&self) { return value }
        }
    }

    mutating func below(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &generator) }

    mutating func readFixed<Value: FixedWidthInteger>() -> Value { Value(truncatingIfNeeded: generator.next()) }

    /// Every bit length is equally likely.
    mutating func readVarint() -> UInt64 { generator.next() >> UInt64(below(64)) }

    mutating func readVarint<Value: UnsignedInteger & FixedWidthInteger>(as type: Value.Type, _ field: String) -> Value
    {
        Value(truncatingIfNeeded: generator.next()) >> Value(below(Value.bitWidth))
    }

    mutating func readTag<Tag: RawRepresentable>(_ field: @autoclosure () -> String, as type: Tag.Type) -> Tag
    where Tag.RawValue == UInt8 {
        while true {
            guard let tag = Tag(rawValue: UInt8(below(256))) else { continue }
            kinds.append("\(tag)")
            return tag
        }
    }

    mutating func readBits(_ field: String, below bound: UInt8) -> UInt8 { UInt8(below(Int(bound))) }

    mutating func readText(_ field: String, max: Int) -> String {
        let alphabet = Array("abcXYZ019 _-\"\\\n\t/ äß€😀\u{0}\u{7f}\u{2028}")
        return String((0..<below(min(max / 4, 40))).map { _ in alphabet[below(alphabet.count)] })
    }

    mutating func readBlob() -> ByteBuffer { ByteBuffer(bytes: (0..<below(100)).map { _ in UInt8(below(256)) }) }
    mutating func readSharedBlob() -> ByteBuffer { readBlob() }

    private mutating func name(_ limit: Int) -> String {
        let alphabet = Array("abcdefghijKLMNOP0123456789._-")
        return String((0...below(limit)).map { _ in alphabet[below(alphabet.count)] })
    }
    mutating func readDevice() -> DeviceID { DeviceID(validated: name(64)) }
    mutating func readNode() -> NodeID { NodeID(name(20)) }
    mutating func readCount() -> Int { listLength ?? below(4) }

    // Values that are valid in a client's frame.
    mutating func seq() -> UInt64 { .random(in: Message.seqs, using: &generator) }
    mutating func word() -> String { "w" + readText("word", max: 60) }
    mutating func json() -> ByteBuffer { JSONText { $0.value(word()) }.bytes }
    mutating func pick<Value>(_ values: [Value]) -> Value { values[below(values.count)] }
}
