internal import RoostModel

/// Marks a message that has attachments, so that a conversation's files are found without reading all its messages.
package struct AttachmentRow: TableRow {
    var conversation: ConversationID
    var seq: UInt64

    package static let table = CheckedTable(47, "attachments", key: ["conversation", "seq"])
    package var keyCells: [Cell] { [.id(conversation), .bits(seq)] }
    package var valueCells: [Cell] { [] }

    /// Returns the seq of the message that needs a row because of this send, or nil if there is none. An edit counts
    /// too, because it repeats the attachments and erases them from the original log entry.
    package static func target(of send: SendCommand, seq: UInt64) -> UInt64? {
        guard send.details?.attachments.isEmpty == false else { return nil }
        guard let change = send.change else { return seq }
        return change.kind == .edit ? change.target : nil
    }
}

enum AttachmentsExtension: MessageExtension {
    static var tables: [(table: CheckedTable, column: String)] { [(AttachmentRow.table, "seq")] }

    static func needsScreening(_ details: MessageDetails) -> Bool { !details.usedFiles.isEmpty }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        guard let target = AttachmentRow.target(of: send, seq: row.seq) else { return }
        output.changes.append(.write(AttachmentRow(conversation: send.conversation, seq: target)))
    }

    /// Copies a message's files into its deletion, so that the leader's `FileDuty` can release them.
    static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message) {
        guard change.change?.kind == .delete else { return }
        details.attachments = message.usedFiles.map { Attachment(file: $0) }
    }
}
