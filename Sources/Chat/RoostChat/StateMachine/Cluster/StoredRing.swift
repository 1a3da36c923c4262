package import RoostCore

extension PartitionState {
    /// The *ring*, which is the list of the cluster's nodes. Only partition 0 has it, and only once the cluster is
    /// founded.
    package var ring: Ring? { resident[Ring.self].rows.first }
}

/// As a command, a ring stores the cluster's first list of nodes, or restores a newer list that the log has lost. It
/// goes to the log of partition 0, where applying entries decides which nodes belong to the cluster.
extension Ring: StoredCommand {
    package static let tag = CommandTag(16, "foundRing")
    package var home: HomePartition { .first }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard state.partition == 0 else { return .rejected(.invalid) }
        // Two leaders may have proposed the same ring, one after the other.
        guard version > state.ring?.version ?? 0 else { return .done }
        return adopt(in: &state, into: &output)
    }

    func adopt(in state: inout PartitionState, into output: inout ApplyOutput) -> CommandResult {
        state.resident[Ring.self].write(self, into: &output)
        output.ring = self
        return .done
    }
}

extension Ring: SortedRow {
    package static let table = CheckedTable(22, "ring", key: ["partition"], values: ["ring"])

    package var keyCells: [Cell] { [] }
    package var valueCells: [Cell] { [.blob(encoded)] }
    package init(columns row: some StoredColumns) throws { self = try row.decoded(1) }
    package func precedes(_ other: Ring) -> Bool { false }
}
