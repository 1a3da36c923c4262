package import RoostCore
package import RoostStorageAPI

extension NodeFacts {
    /// The facts of the one node to which a backup is restored. They found a new cluster of the configured nodes.
    /// - Parameters:
    ///   - former: the id of the backup's cluster.
    ///   - milliseconds: the time since 1970.
    ///   - version: the peer protocol that the restored data needs, or nil if any will do.
    package init(
        restoring former: UUID128, at milliseconds: UInt64, to node: NodeID, of configuration: ClusterConfig,
        speaks version: UInt16?,
        using generator: inout some RandomNumberGenerator
    ) {
        let store = StoreID(generator.next())
        // The stores that it names for the other nodes never existed, so their real ones join as learners.
        let members: [FoundingMember] = configuration.nodes.sorted { $0.id < $1.id }.map {
            FoundingMember(
                node: $0.id, store: $0.id == node ? store : StoreID(generator.next()), address: $0.peerAddress)
        }
        let id: UUID128 = ClusterLineage.successor(
            of: former, unique: .version4(using: &generator), milliseconds: milliseconds)
        let record = FoundingRecord(
            clusterID: id, cluster: configuration.cluster,
            configurationHash: configuration.foundingHash, partitions: UInt16(configuration.partitions),
            replication: UInt16(configuration.replication), members: members)
        // No older node could read the data, so the cluster does not wait to learn what its nodes speak.
        let ring: Ring? = version.map { version in
            var ring = Ring(founding: record, configuration)
            for place in ring.members.indices { ring.members[place].speaks = version }
            ring.version += 1
            return ring
        }
        self.init(store: store, epoch: 1, founded: record, ring: ring)
    }
}
