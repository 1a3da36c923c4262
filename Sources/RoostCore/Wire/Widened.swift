public import NIOCore

/// An optional field of a released record, and a newer field behind it. A second bit in the flag of the first announces
/// the second, so a record without that has the bytes that it has always had.
public struct Widened<First: WireValue, Second: WireValue>: WireValue {
    public var first: First?
    public var second: Second?

    @inlinable public init(_ first: First?, _ second: Second?) {
        self.first = first
        self.second = second
    }

    @inlinable public func encode(into buffer: inout ByteBuffer) {
        buffer.writeByte((first == nil ? 0 : 1) | (second == nil ? 0 : 2))
        first?.encode(into: &buffer)
        second?.encode(into: &buffer)
    }

    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let bits = try buffer.readBits("flag", below: 4)
        if bits & 1 != 0 { first = try First(reading: &buffer) }
        if bits & 2 != 0 { second = try Second(reading: &buffer) }
    }
}

/// A flag of a released record, and a newer field behind it, which the flag's second bit announces.
public struct WidenedFlag<Second: WireValue>: WireValue {
    public var first: Bool
    public var second: Second?

    @inlinable public init(_ first: Bool, _ second: Second?) {
        self.first = first
        self.second = second
    }

    /// Leaves the newer field out while it has its default.
    @inlinable public init(_ first: Bool, _ second: Second, unless usual: Second) where Second: Equatable {
        self.init(first, second == usual ? nil : second)
    }

    @inlinable public func encode(into buffer: inout ByteBuffer) {
        buffer.writeByte((first ? 1 : 0) | (second == nil ? 0 : 2))
        second?.encode(into: &buffer)
    }

    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let bits = try buffer.readBits("flag", below: 4)
        first = bits & 1 != 0
        if bits & 2 != 0 { second = try Second(reading: &buffer) }
    }
}
