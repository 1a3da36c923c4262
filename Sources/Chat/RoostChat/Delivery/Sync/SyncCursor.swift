package import NIOCore
package import RoostCore

/// Where a sync resumes: for each partition, the time up to which the client has everything, plus the position in the
/// partition being read. Clients get it encrypted.
package struct SyncCursor: Sendable, Equatable, WireValue, BinaryCodable {
    private static let version: UInt32 = 3

    package struct Step: Sendable, Equatable, WireRecord {
        package var partition: PartitionID
        package var through: Int64
        package var place: SyncRequest.Place
        package static var fields: some WireFields<Self> {
            FieldList({ ($0.partition, $0.through, $0.place) }, Self.init)
        }
    }

    /// Microseconds since 1970.
    package private(set) var covered: [Int64]
    package private(set) var step: Step?

    /// The beginning.
    package init(partitions: Int) { covered = Array(repeating: 0, count: partitions) }

    package subscript(partition: PartitionID) -> Int64 {
        covered.indices.contains(Int(partition.value)) ? covered[Int(partition.value)] : 0
    }

    /// Advances the cursor by a partition's reply.
    package mutating func take(_ reply: SyncReply, of partition: PartitionID) {
        guard covered.indices.contains(Int(partition.value)) else { return }
        step = reply.next.map { Step(partition: partition, through: reply.through, place: $0) }
        if step == nil { covered[Int(partition.value)] = max(covered[Int(partition.value)], reply.through) }
    }

    /// Nil unless `bytes` produced this for the same number of partitions.
    package init?(_ bytes: [UInt8], partitions: Int) {
        guard let cursor = try? Self.decoded(ByteBuffer(bytes: bytes)), cursor.covered.count == partitions,
            cursor.step?.partition.value ?? 0 < partitions
        else { return nil }
        self = cursor
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.write(Self.version, covered.map(UInt64.init(clamping:)), step)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        guard try buffer.read() == Self.version else { throw .invalid("version") }
        covered = try buffer.readArray(of: UInt64.self).map(Int64.init(clamping:))
        step = try buffer.read()
    }

    package var bytes: [UInt8] { Array(encoded.readableBytesView) }
}
