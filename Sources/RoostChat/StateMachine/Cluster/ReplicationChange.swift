package import RoostCore

/// Sets how many copies each partition has. Leaders then move their groups, as after any change of the ring.
package struct ReplicationChange: StoredCommand, WireRecord {
    /// Of the ring that was checked. Refused if another change came first.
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
        (ring.version, ring.replication) = (version + 1, UInt16(copies))
        return ring.adopt(in: &state, into: &output)
    }
}
