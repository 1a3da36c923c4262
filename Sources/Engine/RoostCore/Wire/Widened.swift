public import NIOCore

/// Adds a newer optional field to a wire format that is already released, behind an existing optional field.
///
/// The existing field begins with a flag byte that says whether it is present. A second bit in that byte says whether
/// the newer field follows. So a record without the newer field keeps its released encoding.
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

/// Adds a newer optional field to a released wire format, behind an existing Boolean. A second bit in the Boolean's
/// byte says whether the newer field follows.
public struct WidenedFlag<Second: WireValue>: WireValue {
    public var first: Bool
    public var second: Second?

    @inlinable public init(_ first: Bool, _ second: Second?) {
        self.first = first
        self.second = second
    }

    /// Leaves the newer field out if it equals its default value, `usual`.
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
