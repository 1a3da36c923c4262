package import NIOCore
package import RoostCore

/// How far a client's list of conversations is known to be right. Clients hold it as `state`, and pass it as `since`.
package struct ListState: Sendable, Equatable {
    /// After so many seconds a client gets the whole list again, which also mends a name whose notice was lost.
    package static let lifetime: Int64 = 86_400

    /// A client that passes this state gets the whole list.
    package static let unusable: ListState = ListState()

    /// A hash of the cluster, the user and the filter. A state is good only for the list that it came from.
    private var scope: UInt64 = 0
    /// When the client got the whole list, in seconds since 1970.
    private var listedAt: Int64 = 0
    private var marks: [PartitionID: ListMark] = [:]

    private init() {}

    /// The state of a client that has an empty list.
    /// - Parameter time: in microseconds since 1970.
    package init(for list: ConversationListRead, isLean: Bool = false, in cluster: UUID128, at time: Int64) {
        let filter: UInt64 = (list.isPinned == true ? 1 : 0) + (isLean ? 2 : 0)
        scope = StableHash.mix(StableHash.of(cluster) &+ StableHash.mix(StableHash.of(list.user.uuid) &+ filter))
        listedAt = time / 1_000_000
    }

    /// Whether a client may go on from this state, instead of beginning with the fresh one.
    package func isUsable(inPlaceOf fresh: ListState) -> Bool {
        scope == fresh.scope && (fresh.listedAt &- listedAt).magnitude <= Self.lifetime
    }

    package subscript(partition: PartitionID) -> ListMark {
        get { marks[partition] ?? .none }
        set { marks[partition] = newValue }
    }
}

/// The bytes end with a checksum, so a state that was cut short or changed is refused instead of misread. A client that
/// forges one can only spoil its own list.
extension ListState: BinaryCodable {
    private static let version: UInt8 = 1

    package func encode(into buffer: inout ByteBuffer) {
        let start: Int = buffer.writerIndex
        buffer.writeByte(Self.version)
        buffer.writeMultipleIntegers(scope, listedAt)
        buffer.writeVarint(UInt(marks.count))
        for (partition, mark) in marks.sorted(by: { $0.key < $1.key }) {
            partition.encode(into: &buffer)
            mark.encode(into: &buffer)
        }
        buffer.writeInteger(StableHash.of(buffer.readableBytesView[start...]))
    }

    package init(decoding buffer: inout ByteBuffer) throws(PeerCodecError) {
        guard buffer.readableBytes > 8, var body = buffer.readSlice(length: buffer.readableBytes - 8),
            buffer.readInteger() == StableHash.of(body.readableBytesView)
        else { throw .invalid("checksum") }
        // The state of another version is no garbage, but it is usable for no list.
        guard body.readInteger() == Self.version else { return }
        scope = try body.readFixed()
        listedAt = try body.readFixed()
        for _ in 0..<(try body.readCount()) {
            let partition: PartitionID = try body.read()
            marks[partition] = try ListMark(reading: &body)
        }
    }
}
