package import RoostCore
package import RoostStorageAPI

extension NodeFacts {
    /// Creates the persistent identity of the one node to which a backup is restored. It makes that node the founder of
    /// a new cluster of the configured nodes.
    /// - Parameters:
    ///   - former: the id of the backup's cluster.
    ///   - milliseconds: the time since 1970.
    ///   - version: the version of the peer protocol that the restored data needs.
    ///   - takesOver: whether the new cluster replaces the former one at once, instead of being a rehearsal.
    package init(
        restoring former: UUID128, at milliseconds: UInt64, to node: NodeID, of configuration: ClusterConfig,
        speaks version: UInt16, takesOver: Bool, using generator: inout some RandomNumberGenerator
    ) {
        let store = StoreID(generator.next())
        // The other nodes get random database ids that never existed. So their real databases are not taken for voters,
        // and join as Raft learners.
        let members = configuration.nodes.sorted { $0.id < $1.id }.map {
            FoundingMember(
                node: $0.id, store: $0.id == node ? store : StoreID(generator.next()), address: $0.peerAddress)
        }
        let id = ClusterLineage.restoring(former, unique: .version4(using: &generator), milliseconds: milliseconds)
        let record = FoundingRecord(
            clusterID: id, cluster: configuration.cluster,
            configurationHash: configuration.foundingHash, partitions: UInt16(configuration.partitions),
            replication: UInt16(configuration.replication), members: members)
        // No node with an older protocol could read the data, so the member list gets that version at once, without
        // waiting for each node to announce its own.
        var ring = Ring(founding: record, configuration)
        for place in ring.members.indices { ring.members[place].speaks = version }
        ring.version += 1
        ring.hasTakenOver = takesOver
        self.init(store: store, epoch: 1, founded: record, ring: ring)
    }
}
