public import NIOCore

// Integers that are usually small use LEB128. Random values (UUIDs, stores, sessions, digests) and times are
// fixed-width and big-endian.
extension ByteBuffer {
    /// Writes the values in order. Code that runs for every message uses the faster typed methods below.
    @inlinable
    public mutating func write<each Value: WireValue>(_ values: repeat each Value) {
        repeat (each values).encode(into: &self)
    }

    @inlinable @inline(__always)
    public mutating func writeByte(_ value: UInt8) { writeInteger(value) }

    @inlinable @inline(__always)
    public mutating func writeFlag(_ value: Bool) { writeInteger(value ? 1 : 0, as: UInt8.self) }

    @inlinable @inline(__always)
    public mutating func writeVarint(_ value: some UnsignedInteger & FixedWidthInteger) {
        if value < 0x80 {
            writeInteger(UInt8(truncatingIfNeeded: value))
        } else {
            writeLongVarint(UInt64(value))
        }
    }

    @usableFromInline
    mutating func writeLongVarint(_ value: UInt64) {
        writeWithUnsafeMutableBytes(minimumWritableBytes: 10) { bytes in
            var rest = value
            var length = 0
            while rest >= 0x80 {
                bytes[length] = UInt8(truncatingIfNeeded: rest) | 0x80
                rest >>= 7
                length += 1
            }
            bytes[length] = UInt8(truncatingIfNeeded: rest)
            return length + 1
        }
    }

    @inlinable @inline(__always)
    public mutating func writeID<Kind>(_ id: Identifier<Kind>) { writeUUID(id.uuid) }

    @inlinable @inline(__always)
    public mutating func writeUUID(_ uuid: UUID128) { writeMultipleIntegers(uuid.high, uuid.low) }

    @inlinable
    public mutating func writeText(_ text: String) {
        writeVarint(UInt(text.utf8.count))
        writeString(text)
    }

    @inlinable
    public mutating func writeBlob(_ bytes: ByteBuffer) {
        writeVarint(UInt(bytes.readableBytes))
        writeImmutableBuffer(bytes)
    }

    @inlinable
    public mutating func writeDevice(_ device: DeviceID) { writeText(device.text) }
    @inlinable
    public mutating func writeNode(_ node: NodeID) { writeText(node.name) }

    @inlinable @specialized(where Value == UserID)
    public mutating func writeArray<Value: WireValue>(_ values: [Value]) {
        writeVarint(UInt(values.count))
        for value in values { value.encode(into: &self) }
    }

    @inlinable
    public mutating func writeOptional<Value: WireValue>(_ value: Value?) {
        writeFlag(value != nil)
        value?.encode(into: &self)
    }

    /// How many were removed, then the first of them: mostly a single zero.
    @inlinable
    public mutating func writeLost(_ lost: ClosedRange<UInt64>?) {
        writeVarint(lost.map { $0.upperBound - $0.lowerBound + 1 } ?? 0)
        if let lost { writeVarint(lost.lowerBound) }
    }
}
