extension Ring {
    /// Whether changes can have led from `earlier` to this ring. A node that ran on an old copy of its directory may
    /// have counted its version up without the changes that the others have made.
    package func follows(_ earlier: Ring) -> Bool {
        guard replication != nil || earlier.replication == nil else { return false }
        let mayHaveForgotten = removed.count >= Self.maxRemoved - 1
        return earlier.members.allSatisfy { member in
            self[member.node].map { $0.since >= member.since } ?? mayHaveForgotten
        }
    }
}
