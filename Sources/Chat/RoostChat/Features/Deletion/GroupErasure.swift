package import RoostCore
package import RoostModel

/// A deleted group whose messages are not all erased yet.
package struct GroupErasure: Sendable, Equatable {
    package var conversation: ConversationID
    /// The last seq before the deletion.
    package var end: UInt64
}

extension GroupErasure: SortedRow {
    package static let table = CheckedTable(77, "group_erasures", key: ["partition", "conversation"], values: ["seq"])

    package var keyCells: [Cell] { [.id(conversation)] }
    package var valueCells: [Cell] { [.bits(end)] }
    package func precedes(_ other: Self) -> Bool { conversation < other.conversation }

    package init(columns row: some StoredColumns) throws {
        try self.init(conversation: ConversationID(row.uuid(1)), end: row.bits(2))
    }
}

/// Erases a deleted group's messages up to a seq, in the same way as messages that have outlived the retention period.
package struct EraseGroupCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var raise: FloorRaise

    package static let tag = CommandTag(116, "eraseGroup")
    package var home: HomePartition { .of(raise.conversation) }
    package var conversations: [ConversationID] { [raise.conversation] }
    package static var fields: some WireFields<Self> { FieldList({ $0.raise }, Self.init(raise:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let erasure = state.resident[GroupErasure.self].row(raise.conversation, by: \.conversation) else {
            return .done
        }
        if raise.seq >= erasure.end { state.resident[GroupErasure.self].delete(erasure, into: &output) }
        return RaiseFloorsCommand([raise]).apply(to: &state, stamp: stamp, into: &output)
    }
}
