package import NIOCore
package import RoostCore

/// Records up to which position in each partition's log a client's list of conversations is up to date. Clients receive
/// it as `state`, and pass it back as `since` to get only what has changed.
package struct ListState: Sendable, Equatable {
    /// The seconds after which a client gets the whole list again. That also corrects a member's name if the notice of
    /// its change was lost.
    package static let lifetime: Int64 = 86_400

    /// A client that passes this state gets the whole list.
    package static let unusable: ListState = ListState()

    /// The error message for a `since` that cannot be decoded.
    package static let complaint: String =
        "since is not a state: pass the state of an earlier list unchanged, or leave since out"

    /// A hash of the cluster, the user and the filter. A state is valid only for the list that it came from.
    private var scope: UInt64 = 0
    /// When the client got the whole list, in seconds since 1970.
    private var listedAt: Int64 = 0
    private var marks: [PartitionID: ListMark] = [:]

    private init() {}

    /// Creates the state of a client that has an empty list.
    /// - Parameter time: the current time, in microseconds since 1970.
    package init(for list: ConversationListRead, isLean: Bool = false, in cluster: UUID128, at time: Int64) {
        let filter: UInt64 = (list.isPinned == true ? 1 : 0) + (isLean ? 2 : 0)
        scope = StableHash.mix(StableHash.of(cluster) &+ StableHash.mix(StableHash.of(list.user.uuid) &+ filter))
        listedAt = time / 1_000_000
    }

    /// Returns whether a client may continue from this state, instead of starting over from the empty state `fresh`.
    package func isUsable(inPlaceOf fresh: ListState) -> Bool {
        scope == fresh.scope && (fresh.listedAt &- listedAt).magnitude <= Self.lifetime
    }

    package subscript(partition: PartitionID) -> ListMark {
        get { marks[partition] ?? .none }
        set { marks[partition] = newValue }
    }
}

/// The encoding ends with a checksum, so a state that was cut short or changed is refused instead of misread. A client
/// that forges a state can only spoil its own list.
extension ListState: BinaryCodable {
    private static let version: UInt8 = 1

    package func encode(into buffer: inout ByteBuffer) {
        let start = buffer.writerIndex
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
        // A state in another version of the format is not an error. It decodes as `unusable`, so the client gets the
        // whole list.
        guard body.readInteger() == Self.version else { return }
        scope = try body.readFixed()
        listedAt = try body.readFixed()
        for _ in 0..<(try body.readCount()) {
            let partition: PartitionID = try body.read()
            marks[partition] = try ListMark(reading: &body)
        }
    }
}
