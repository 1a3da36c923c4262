internal import RoostModel

/// How far a feed, such as a webhook, has read a partition's log.
package struct FeedCursor: Sendable, Equatable {
    package var name: String
    package var index: UInt64
    /// Nil while it runs.
    package var pauseReason: String?
}

extension FeedCursor: SortedRow {
    package static let table = CheckedTable(21, "feeds", key: ["partition", "name"], values: ["idx", "pause_reason"])

    package var keyCells: [Cell] { [.text(name)] }
    package var valueCells: [Cell] { [.bits(index), .text(pauseReason)] }
    package func precedes(_ other: Self) -> Bool { name < other.name }

    package init(columns row: some StoredColumns) throws {
        try self.init(name: row.text(1), index: row.bits(2), pauseReason: row.optionalText(3))
    }
}

extension PartitionState {
    package func feed(_ name: String) -> FeedCursor? { resident[FeedCursor.self].rows.first { $0.name == name } }

    package func preview(_ send: SendCommand, known: some KnownMessages, at now: Int64 = 0) -> SendPreview {
        // Who may edit a message is decided later, with a look at it.
        let isEditByMember = send.change != nil && isMember(send.sender, of: send.conversation)
        var refusal = isEditByMember ? nil : refusal(of: send, at: max(now, lastStamp))
        // Slow mode is left to the proposal, whose answer tells the sender how long to wait.
        if case .tooSoon = refusal { refusal = nil }
        let result = answer(toRepeated: send, known: known) ?? refusal
        guard let position = position(of: send.conversation) else {
            let isDirect = send.peer != send.sender
            return SendPreview(
                result: result, type: isDirect ? .direct : .self, name: nil, peer: isDirect ? send.peer : nil)
        }
        let conversation = conversations[position]
        let peer = conversation.isDirect ? conversation.members.users.first { $0 != send.sender } : nil
        return SendPreview(result: result, type: conversation.type, name: conversation.name, peer: peer)
    }
}
