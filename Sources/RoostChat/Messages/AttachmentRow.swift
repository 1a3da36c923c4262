internal import RoostModel

/// Marks a message that has attachments, so that a conversation's files are found without reading all its messages.
package struct AttachmentRow: TableRow {
    var conversation: ConversationID
    var seq: UInt64

    package static let table = CheckedTable(47, "attachments", key: ["conversation", "seq"])
    package var keyCells: [Cell] { [.id(conversation), .bits(seq)] }
    package var valueCells: [Cell] { [] }

    /// An edit repeats the attachments, and counts too: it has stripped them from the original entry.
    package static func target(of send: SendCommand, seq: UInt64) -> UInt64? {
        guard send.details?.attachments.isEmpty == false else { return nil }
        guard let change = send.change else { return seq }
        return change.kind == .edit ? change.target : nil
    }
}
