package import RoostModel

/// What a group or channel is about, in the words of its admins. A conversation without a description has no row.
package struct DescriptionRow: GroupRow {
    /// The most Unicode scalars that a description has.
    package static let maxLength: Int = 500

    package var conversation: ConversationID
    package var text: String

    package static func allows(_ text: String?) -> Bool { text?.unicodeScalars.count ?? 0 <= maxLength }

    package static let table: CheckedTable = CheckedTable(55, "descriptions", key: ["conversation"], values: ["text"])
    package var keyCells: [Cell] { [.id(conversation)] }
    package var valueCells: [Cell] { [.text(text)] }
    package func restore(into conversation: inout ConversationState) { conversation.description = text }
}

extension DescriptionRow {
    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        self.init(conversation: conversation, text: try row.text(1))
    }
}

extension ConversationState {
    var descriptionRow: DescriptionRow? { description.map { DescriptionRow(conversation: id, text: $0) } }
}

extension PartitionState {
    mutating func setDescription(_ text: String?, at position: Int, into output: inout ApplyOutput) {
        let former = conversations[position].descriptionRow
        conversations[position].description = text
        if let row = conversations[position].descriptionRow {
            output.changes.append(.write(row))
        } else if let former {
            output.changes.append(.delete(former))
        }
    }
}
