public import NIOCore

extension Identifier: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeID(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(try buffer.readUUID())
    }
}

extension UUID128: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeUUID(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readUUID()
    }
}

extension DeviceID: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeDevice(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readDevice()
    }
}

extension NodeID: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeNode(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readNode()
    }
}

extension StoreID: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(value) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(try buffer.readFixed())
    }
}

extension SessionID: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(value) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(try buffer.readFixed())
    }
}

extension PartitionID: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeVarint(value) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(try buffer.readVarint(as: UInt16.self, "partition"))
    }
}

extension Generation: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(term)
        buffer.writeVarint(count)
    }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(term: buffer.readVarint(), count: buffer.readVarint())
    }
}

extension Bool: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeFlag(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readFlag("flag")
    }
}

/// A `UInt32` is encoded with a variable length, which suits counts, positions and limits.
extension UInt32: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeVarint(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readVarint(as: UInt32.self, "number")
    }
}

/// A `UInt64` is encoded with a variable length, which suits sequence numbers, indexes, terms and versions.
extension UInt64: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeVarint(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readVarint()
    }
}

/// A number that is always encoded in eight bytes, which suits random numbers.
public struct WireWord: WireValue {
    public var value: UInt64
    @inlinable public init(_ value: UInt64) { self.value = value }
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(value) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        value = try buffer.readFixed()
    }
}

/// An `Int64` is always encoded in eight bytes, which suits times.
extension Int64: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readFixed()
    }
}

/// A string may have at most `WireBounds.text` bytes.
extension String: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeText(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readText("text")
    }
}

extension ByteBuffer: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeBlob(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readBlob()
    }
}

extension Optional: WireValue where Wrapped: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeOptional(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readOptional("flag")
    }
}

extension Array: WireValue where Element: WireValue {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeArray(self) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readArray()
    }
}
