extension Ring {
    /// Whether changes of membership can have led from `earlier` to this ring, which is the cluster's member list.
    /// Comparing versions is not enough: a node that ran on an old copy of its data directory may have raised its
    /// ring's version without the changes that the other nodes have made.
    package func follows(_ earlier: Ring) -> Bool {
        guard replication != nil || earlier.replication == nil else { return false }
        let mayHaveForgotten = removed.count >= Self.maxRemoved - 1
        return earlier.members.allSatisfy { member in
            self[member.node].map { $0.since >= member.since } ?? mayHaveForgotten
        }
    }
}
