public import NIOCore

/// A record that lists its fields once, in the order of their binary encoding, and gets its encoder and decoder from
/// that list.
///
/// Types that are encoded for every message have hand-written codecs instead, which saves a few hundred nanoseconds.
public protocol WireRecord: WireValue {
    associatedtype Fields: WireFields where Fields.Record == Self
    static var fields: Fields { get }
}

extension WireRecord {
    public func encode(into buffer: inout ByteBuffer) { Self.fields.write(self, into: &buffer) }
    public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try Self.fields.read(from: &buffer)
    }
}

public protocol WireFields<Record> {
    associatedtype Record
    func write(_ record: Record, into buffer: inout ByteBuffer)
    func read(from source: inout some WireSource) throws(PeerCodecError) -> Record
}

/// The fields of a record, given by a function that takes the record apart and a function that builds it.
public struct FieldList<Record, each Field: WireValue>: WireFields {
    @usableFromInline let values: (Record) -> (repeat each Field)
    @usableFromInline let make: (repeat each Field) -> Record

    public init(_ values: @escaping (Record) -> (repeat each Field), _ make: @escaping (repeat each Field) -> Record) {
        self.values = values
        self.make = make
    }

    public func write(_ record: Record, into buffer: inout ByteBuffer) {
        let fields = values(record)
        repeat (each fields).encode(into: &buffer)
    }

    public func read(from source: inout some WireSource) throws(PeerCodecError) -> Record {
        make(repeat try (each Field)(reading: &source))
    }
}

/// A record without fields.
public protocol WireEmpty: WireValue { init() }

extension WireEmpty {
    public func encode(into buffer: inout ByteBuffer) {}
    public init(reading buffer: inout some WireSource) throws(PeerCodecError) { self.init() }
}

/// An enumeration that is encoded as one byte.
public protocol WireTag: WireValue, RawRepresentable where RawValue == UInt8 {}

extension WireTag {
    @inlinable public func encode(into buffer: inout ByteBuffer) { buffer.writeByte(rawValue) }
    @inlinable public init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readTag("\(Self.self)", as: Self.self)
    }
}
