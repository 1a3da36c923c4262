public import NIOCore
public import RoostModel

extension Identifier: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeID(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self.init(try buffer.readUUID()) }
}

extension UUID128: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeUUID(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readUUID() }
}

extension DeviceID: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeDevice(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readDevice() }
}

extension NodeID: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeNode(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readNode() }
}

extension StoreID: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(value) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self.init(try buffer.readFixed()) }
}

extension SessionID: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(value) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self.init(try buffer.readFixed()) }
}

extension PartitionID: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeVarint(value) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(try buffer.readVarint(as: UInt16.self, "partition"))
    }
}

extension Generation: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.term, $0.count) }, Self.init(term:count:)) }
}

extension AccountRole: WireTag {}
extension ConversationType: WireTag {}
extension MemberRole: WireTag {}
extension MembershipAction: WireTag {}
extension Rejection: WireTag {}

extension Bool: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeFlag(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readFlag("flag") }
}

/// Counts, places and limits.
extension UInt32: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeVarint(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readVarint(as: UInt32.self, "number")
    }
}

/// Sequence numbers, indexes, terms and versions.
extension UInt64: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeVarint(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readVarint() }
}

/// A random number, always encoded in eight bytes.
struct WireWord: WireValue {
    var value: UInt64
    init(_ value: UInt64) { self.value = value }
    func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(value) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { value = try buffer.readFixed() }
}

/// Times.
extension Int64: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeInteger(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readFixed() }
}

/// Limited to `WireBounds.text`.
extension String: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeText(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readText("text") }
}

extension ByteBuffer: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeBlob(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readBlob() }
}

extension Optional: WireValue where Wrapped: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeOptional(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readOptional("flag") }
}

extension Array: WireValue where Element: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.writeArray(self) }
    init(reading buffer: inout some WireSource) throws(PeerCodecError) { self = try buffer.readArray() }
}
