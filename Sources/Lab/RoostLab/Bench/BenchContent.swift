internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// A benchmark message's sender and number. They are encoded in its id, which survives deletion.
struct BenchKey: Equatable {
    var run: UInt32
    var sender: Int
    /// 1, 2, 3 … of the sender.
    var counter: UInt64

    /// A version 7 UUID.
    var id: MessageID {
        MessageID(
            UUID128(
                high: UInt64(run) << 16 | 0x7000,
                low: 0x8000_0000_0000_0000 | UInt64(sender & 0x3fff_ffff) << 32 | counter & 0xffff_ffff))
    }
}

extension BenchKey {
    /// Nil for a message that is not from a benchmark.
    init?(_ id: MessageID) {
        guard id.uuid.high & 0xffff == 0x7000, let run = UInt32(exactly: id.uuid.high >> 16) else { return nil }
        self.init(run: run, sender: Int(id.uuid.low >> 32 & 0x3fff_ffff), counter: id.uuid.low & 0xffff_ffff)
    }
}

/// What a message of the load says: who sent it, its number and when it was due. A JSON string without escapes:
/// `"b:<run>:<sender>:<counter>:<nanoseconds>:<words>"`.
struct BenchContent: Equatable {
    /// Tells this run's messages from those of an earlier one with the same accounts.
    var run: UInt32
    var sender: Int
    /// 1, 2, 3 … of the sender.
    var counter: UInt64
    /// When it was due, in nanoseconds of the monotonic clock.
    var dueAt: UInt64

    /// - Parameter size: of the JSON value in bytes; at least what the fields need.
    func write(size: Int, into buffer: inout ByteBuffer) {
        let start = buffer.writerIndex
        buffer.writeStaticString("\"b:")
        buffer.writeJSON(number: UInt64(run))
        buffer.writeInteger(UInt8(ascii: ":"))
        buffer.writeJSON(number: UInt64(sender))
        buffer.writeInteger(UInt8(ascii: ":"))
        buffer.writeJSON(number: counter)
        buffer.writeInteger(UInt8(ascii: ":"))
        buffer.writeJSON(number: dueAt)
        buffer.writeInteger(UInt8(ascii: ":"))
        let padding = size - (buffer.writerIndex - start) - 1
        if padding > 0 { BenchWords.write(count: padding, number: counter &+ 1_009 &* UInt64(sender), into: &buffer) }
        buffer.writeInteger(UInt8(ascii: "\""))
    }
}

extension BenchContent {
    /// Nil for a message that is not from a benchmark.
    init?(_ content: ByteBuffer) {
        let content: BenchContent? = content.withUnsafeReadableBytes { bytes in
            guard bytes.count > 3, bytes[0] == UInt8(ascii: "\""), bytes[1] == UInt8(ascii: "b"),
                bytes[2] == UInt8(ascii: ":")
            else { return nil }
            var position = 3
            func field() -> UInt64? {
                var value: UInt64 = 0
                while position < bytes.count, value < 1 << 59 {
                    let byte = bytes[position]
                    position += 1
                    if byte == UInt8(ascii: ":") { return value }
                    guard byte >= UInt8(ascii: "0"), byte <= UInt8(ascii: "9") else { return nil }
                    value = value * 10 + UInt64(byte - UInt8(ascii: "0"))
                }
                return nil
            }
            guard let run = field().flatMap({ UInt32(exactly: $0) }),
                let sender = field().flatMap({ Int32(exactly: $0) }),
                let counter = field(), let dueAt = field()
            else { return nil }
            return BenchContent(run: run, sender: Int(sender), counter: counter, dueAt: dueAt)
        }
        guard let content else { return nil }
        self = content
    }
}
