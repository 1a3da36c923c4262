package import NIOCore

/// How nodes keep one another's ring up to date, and replicas learn that they were removed.
package enum RingMessage: Sendable, Equatable {
    /// The sender's ring has this version: when a link comes up.
    case version(UInt64)
    /// Sent to a node with an older ring.
    case record(Ring)
    /// Asks whether the sender's replica was removed from its group.
    case isRemoved(partition: PartitionID, store: StoreID)
    /// A committed entry has removed the replica, permanently.
    case wasRemoved(partition: PartitionID, store: StoreID)
    /// The configurations of the sender's replicas. They are sent when a link comes up and when they change.
    case configurations([CommittedConfiguration])
}

extension RingMessage: WireValue {

    private enum Tag: UInt8, WireTag {
        case version = 1
        case record = 2
        case isRemoved = 3
        case wasRemoved = 4
        case configurations = 5
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .version(let version): buffer.write(Tag.version, version)
        case .record(let ring): buffer.write(Tag.record, ring)
        case .isRemoved(let partition, let store): buffer.write(Tag.isRemoved, partition, store)
        case .wasRemoved(let partition, let store): buffer.write(Tag.wasRemoved, partition, store)
        case .configurations(let list): buffer.write(Tag.configurations, list)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("ring message", as: Tag.self) {
        case .version: self = .version(try buffer.readVarint())
        case .record: self = .record(try Ring(reading: &buffer))
        case .isRemoved: self = .isRemoved(partition: try buffer.read(), store: try buffer.read())
        case .wasRemoved: self = .wasRemoved(partition: try buffer.read(), store: try buffer.read())
        case .configurations: self = .configurations(try buffer.read())
        }
    }
}
