public import NIOCore

/// A value with one binary form. Every form is canonical: bytes that can be decoded encode to the same bytes again.
///
/// A generic initialiser is not specialised for callers in other modules, and then costs a tenth of a node's time. So
/// the small values here are inlinable, and the outermost value of whatever is decoded often is `@specialized`.
public protocol WireValue {
    func encode(into buffer: inout ByteBuffer)
    init(reading buffer: inout some WireSource) throws(PeerCodecError)
}

/// Longest texts in bytes of UTF-8.
public enum WireBounds {
    /// Names of nodes and clusters, and addresses.
    public static let name = 255
    /// Any other text: usernames, password hashes, titles, reasons.
    public static let text = 4096
}

/// A source of values: real bytes, or the tests' `SampleSource`, which invents them. Every decodable type thus has samples.
public protocol WireSource {
    mutating func readFixed<Value: FixedWidthInteger>() throws(PeerCodecError) -> Value
    mutating func readVarint() throws(PeerCodecError) -> UInt64
    mutating func readVarint<Value: UnsignedInteger & FixedWidthInteger>(
        as type: Value.Type, _ field: String
    ) throws(PeerCodecError) -> Value
    /// A value of an enumeration; unknown ones are refused.
    mutating func readTag<Tag: RawRepresentable>(
        _ field: @autoclosure () -> String, as type: Tag.Type
    ) throws(PeerCodecError) -> Tag where Tag.RawValue == UInt8
    /// A byte of flags.
    mutating func readBits(_ field: String, below bound: UInt8) throws(PeerCodecError) -> UInt8
    /// In UTF-8 at most `max` bytes long.
    mutating func readText(_ field: String, max: Int) throws(PeerCodecError) -> String
    /// A copy of the bytes. Decoded values may live long, and a slice would keep the socket's whole buffer alive.
    mutating func readBlob() throws(PeerCodecError) -> ByteBuffer
    /// A slice of the buffer. Only for values that may keep its storage alive.
    mutating func readSharedBlob() throws(PeerCodecError) -> ByteBuffer
    mutating func readDevice() throws(PeerCodecError) -> DeviceID
    mutating func readNode() throws(PeerCodecError) -> NodeID
    /// The length of a list. It never exceeds the number of bytes left.
    mutating func readCount() throws(PeerCodecError) -> Int
}

extension WireSource {
    @inlinable
    public mutating func read<Value: WireValue>() throws(PeerCodecError) -> Value { try Value(reading: &self) }

    @inlinable
    public mutating func readFlag(_ field: String) throws(PeerCodecError) -> Bool { try readBits(field, below: 2) == 1 }

    @inlinable
    public mutating func readTag<Tag: RawRepresentable>(_ field: String) throws(PeerCodecError) -> Tag
    where Tag.RawValue == UInt8 { try readTag(field, as: Tag.self) }

    @inlinable
    public mutating func readText(_ field: String) throws(PeerCodecError) -> String {
        try readText(field, max: WireBounds.text)
    }

    @inlinable @inline(__always)
    public mutating func readUUID() throws(PeerCodecError) -> UUID128 {
        UUID128(high: try readFixed(), low: try readFixed())
    }

    @inlinable @inline(__always)
    public mutating func readID<Kind>(_ kind: Identifier<Kind>.Type = Identifier<Kind>.self) throws(PeerCodecError)
        -> Identifier<Kind>
    {
        Identifier(try readUUID())
    }

    // Lists of users are the long ones, and are read from generic code, where each id would cost several lookups.
    @inlinable @specialized(where Self == ByteBuffer, Value == UserID)
    public mutating func readArray<Value: WireValue>(of type: Value.Type = Value.self) throws(PeerCodecError) -> [Value]
    {
        let count = try readCount()
        var values: [Value] = []
        // The count may be a lie, so a long list grows only as its elements arrive.
        values.reserveCapacity(min(count, 256))
        for _ in 0..<count { values.append(try Value(reading: &self)) }
        return values
    }

    @inlinable
    public mutating func readOptional<Value: WireValue>(_ field: String, of type: Value.Type = Value.self)
        throws(PeerCodecError) -> Value?
    {
        try readFlag(field) ? try Value(reading: &self) : nil
    }
}

extension WireSource {
    @inlinable
    public mutating func readLost() throws(PeerCodecError) -> ClosedRange<UInt64>? {
        let count: UInt64 = try readVarint()
        guard count > 0 else { return nil }
        let first: UInt64 = try readVarint()
        let (last, overflow) = first.addingReportingOverflow(count - 1)
        guard !overflow else { throw .invalid("lost") }
        return first...last
    }
}

extension ByteBuffer: WireSource {
    // Records call these two from generic code.
    @inlinable @inline(__always) @specialized(where Value == UInt64) @specialized(where Value == Int64)
    public mutating func readFixed<Value: FixedWidthInteger>() throws(PeerCodecError) -> Value {
        guard let value = readInteger(as: Value.self) else { throw .truncated }
        return value
    }

    @inlinable
    public mutating func readTag<Tag: RawRepresentable>(
        _ field: @autoclosure () -> String, as type: Tag.Type
    ) throws(PeerCodecError) -> Tag where Tag.RawValue == UInt8 {
        let byte: UInt8 = try readFixed()
        guard let tag = Tag(rawValue: byte) else { throw .invalid(field()) }
        return tag
    }

    @inlinable
    public mutating func readBits(_ field: String, below bound: UInt8) throws(PeerCodecError) -> UInt8 {
        let bits: UInt8 = try readFixed()
        guard bits < bound else { throw .invalid(field) }
        return bits
    }

    @inlinable @inline(__always)
    public mutating func readVarint() throws(PeerCodecError) -> UInt64 {
        let first: UInt8 = try readFixed()
        return first < 0x80 ? UInt64(first) : try readLongVarint(after: first)
    }

    @usableFromInline
    mutating func readLongVarint(after first: UInt8) throws(PeerCodecError) -> UInt64 {
        var value = UInt64(first & 0x7f)
        var shift: UInt64 = 7
        while true {
            let byte: UInt8 = try readFixed()
            // The tenth byte holds one bit; a last byte of zero would be a second form of the same number.
            if shift == 63 && byte > 1 { throw .invalid("varint") }
            value |= UInt64(byte & 0x7f) << shift
            if byte < 0x80 {
                guard byte != 0 else { throw .invalid("varint") }
                return value
            }
            shift += 7
        }
    }

    @inlinable @inline(__always) @specialized(where Value == UInt16) @specialized(where Value == UInt32)
    public mutating func readVarint<Value: UnsignedInteger & FixedWidthInteger>(
        as type: Value.Type, _ field: String
    ) throws(PeerCodecError) -> Value {
        guard let value = Value(exactly: try readVarint()) else { throw .invalid(field) }
        return value
    }

    @inlinable
    public mutating func readText(_ field: String, max: Int) throws(PeerCodecError) -> String {
        let length = try readVarint()
        guard length <= max else { throw .invalid(field) }
        let size = Int(length)
        guard size <= readableBytes else { throw .truncated }
        let text = withUnsafeReadableBytes { bytes -> String? in
            let utf8 = UnsafeRawBufferPointer(rebasing: bytes[..<size])
            if utf8.allSatisfy({ $0 < 0x80 }) { return String(decoding: utf8, as: UTF8.self) }
            return String(validating: utf8, as: UTF8.self)
        }
        guard let text else { throw .invalid(field) }
        moveReaderIndex(forwardBy: size)
        return text
    }

    @inlinable
    public mutating func readBlob() throws(PeerCodecError) -> ByteBuffer { ByteBuffer(buffer: try readSharedBlob()) }

    @inlinable
    public mutating func readSharedBlob() throws(PeerCodecError) -> ByteBuffer {
        let length = try readVarint()
        guard length <= readableBytes, let bytes = readSlice(length: Int(length)) else { throw .truncated }
        return bytes
    }

    @inlinable
    public mutating func readDevice() throws(PeerCodecError) -> DeviceID {
        let text = try readText("device", max: 64)
        guard let device = text == DeviceID.reader.text ? .reader : DeviceID(text) else { throw .invalid("device") }
        return device
    }

    @inlinable
    public mutating func readNode() throws(PeerCodecError) -> NodeID {
        let name = try readText("node", max: WireBounds.name)
        guard !name.isEmpty else { throw .invalid("node") }
        return NodeID(name)
    }

    @inlinable
    public mutating func readCount() throws(PeerCodecError) -> Int {
        let count = try readVarint()
        guard count <= readableBytes else { throw .truncated }
        return Int(count)
    }

    /// The next whole frame behind its length, taken off the front as a slice; nil until all of it is there.
    package mutating func nextFrame(limit: Int) throws(PeerCodecError) -> ByteBuffer? {
        guard let length = getInteger(at: readerIndex, as: UInt32.self) else { return nil }
        guard length <= limit else { throw .frameTooLarge(Int(length)) }
        guard length > 0 else { throw .truncated }
        guard readableBytes >= 4 + Int(length) else { return nil }
        moveReaderIndex(forwardBy: 4)
        return readSlice(length: Int(length))
    }

    /// Reads a value that takes up the whole buffer.
    @inlinable
    public mutating func readWhole<Value: WireValue>(_ type: Value.Type = Value.self) throws(PeerCodecError) -> Value {
        let value = try Value(reading: &self)
        guard readableBytes == 0 else { throw .trailingBytes }
        return value
    }
}
