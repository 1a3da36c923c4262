package import RoostCore

/// Sets how many replicas each partition has. The number is part of the *ring*, which is the list of the cluster's
/// nodes. Leaders then add or remove replicas, as they do after any change of the ring.
package struct ReplicationChange: StoredCommand, WireRecord {
    /// The version of the ring that the caller has checked. The command is refused if another change came first.
    package var version: UInt64
    package var copies: UInt32
    package init(version: UInt64, copies: UInt32) {
        self.version = version
        self.copies = copies
    }

    package static let tag = CommandTag(90, "changeReplication")
    package static var fields: some WireFields<Self> { FieldList({ ($0.version, $0.copies) }, Self.init) }
    package var home: HomePartition { .first }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var ring = state.ring else { return .rejected(.unavailable) }
        guard copies >= 1, copies <= ring.active.count else { return .rejected(.invalid) }
        guard ring.replication != UInt16(copies) else { return .done }
        guard ring.version == version else { return .rejected(.conflict) }
        ring.version = version + 1
        ring.replication = UInt16(copies)
        return ring.adopt(in: &state, into: &output)
    }
}
