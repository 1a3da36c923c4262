internal import RoostCore
package import RoostModel

/// Records when retention removed the content of a conversation's messages up to a seq. The row tells the leader when
/// to forget the ids of those messages, and is deleted with the ids. No command may depend on it, because data
/// that version 1.0 wrote has no such rows.
package struct Removal: TableRow {
    package var conversation: ConversationID
    package var seq: UInt64
    /// When the content was removed, in microseconds since 1970.
    package var time: Int64

    package static let table = CheckedTable(34, "removals", key: ["conversation", "seq"], values: ["removed_at"])

    package var keyCells: [Cell] { [.id(conversation), .bits(seq)] }
    package var valueCells: [Cell] { [.integer(time)] }
}
