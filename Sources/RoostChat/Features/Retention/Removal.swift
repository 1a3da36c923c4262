internal import RoostCore
package import RoostModel

/// When a conversation's floor reached a seq. It tells the leader when to forget ids, and goes with them. No command
/// looks at it, because version 1.0 wrote none.
package struct Removal: TableRow {
    package var conversation: ConversationID
    package var seq: UInt64
    /// Microseconds since 1970.
    package var time: Int64

    package static let table = CheckedTable(34, "removals", key: ["conversation", "seq"], values: ["removed_at"])

    package var keyCells: [Cell] { [.id(conversation), .bits(seq)] }
    package var valueCells: [Cell] { [.integer(time)] }
}
