package import NIOCore

package struct FoundingMember: Sendable, Equatable {
    package var node: NodeID
    package var store: StoreID
    /// `host:peer_port`.
    package var address: String
    package init(node: NodeID, store: StoreID, address: String) {
        (self.node, self.store, self.address) = (node, store, address)
    }
}

extension FoundingMember: WireValue {
    package func encode(into buffer: inout ByteBuffer) { buffer.write(node, store, address) }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            node: try buffer.readNode(), store: try buffer.read(),
            address: try buffer.readText("address", max: WireBounds.name))
    }
}

/// The one record that founds a cluster: it holds when every node of the file has confirmed it.
package struct FoundingRecord: Sendable, Equatable {
    package var clusterID: UUID128
    package var cluster: String
    /// Stable hash of the founding fields of `cluster.json`.
    package var configurationHash: UInt64
    package var partitions: UInt16
    package var replication: UInt16
    /// Sorted by node.
    package var members: [FoundingMember]
    package init(
        clusterID: UUID128, cluster: String, configurationHash: UInt64, partitions: UInt16, replication: UInt16,
        members: [FoundingMember]
    ) {
        self.clusterID = clusterID
        self.cluster = cluster
        self.configurationHash = configurationHash
        self.partitions = partitions
        self.replication = replication
        self.members = members
    }
}

extension FoundingRecord: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.write(clusterID, cluster, WireWord(configurationHash))
        buffer.writeVarint(partitions)
        buffer.writeVarint(replication)
        buffer.writeArray(members)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            clusterID: try buffer.readUUID(), cluster: try buffer.readText("cluster", max: WireBounds.name),
            configurationHash: try buffer.readFixed(), partitions: try buffer.readVarint(as: UInt16.self, "partitions"),
            replication: try buffer.readVarint(as: UInt16.self, "replication"), members: try buffer.readArray())
    }
}

package enum FoundingMessage: Sendable, Equatable {
    /// From the lowest id to a blank node.
    case propose(FoundingRecord)
    /// Synced by a blank node, which promises once.
    case promise(clusterID: UUID128)
    case refuse(reason: String)
    case founded(FoundingRecord)
}

extension FoundingMessage: WireValue {

    private enum Tag: UInt8, WireTag {
        case propose = 1
        case promise = 2
        case refuse = 3
        case founded = 4
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .propose(let record): buffer.write(Tag.propose, record)
        case .promise(let clusterID): buffer.write(Tag.promise, clusterID)
        case .refuse(let reason): buffer.write(Tag.refuse, reason)
        case .founded(let record): buffer.write(Tag.founded, record)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("founding message", as: Tag.self) {
        case .propose: self = .propose(try FoundingRecord(reading: &buffer))
        case .promise: self = .promise(clusterID: try buffer.readUUID())
        case .refuse: self = .refuse(reason: try buffer.readText("reason"))
        case .founded: self = .founded(try FoundingRecord(reading: &buffer))
        }
    }
}
