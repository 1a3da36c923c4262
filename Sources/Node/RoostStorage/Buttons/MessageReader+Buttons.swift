internal import NIOCore
internal import RoostChat
internal import RoostModel

extension MessageReader {
    /// Updates a message's buttons from the message's later changes. It fills in the last edit, and the press that has
    /// won if the buttons can be pressed only once.
    func showButtons(of message: inout Message, after changes: Changes) throws {
        guard var buttons = message.details?.buttons else { return }
        buttons.lastEdit = try changes[.edit].map { try oldestValidRevision(of: message, lastEdit: $0.seq) } ?? 0
        if buttons.isOnce, let seq = changes[.extended]?.seq, seq > buttons.replacedAfter {
            let press = try command(seq).0
            buttons.pressed = press.change?.pressedButton.map { Buttons.Pressed($0, by: press.sender) }
        }
        message.details?.buttons = buttons
    }

    /// Returns the lowest revision of the message that already had the present text and buttons. A press that was made
    /// on an older revision is outdated. An edit that changed neither, such as one that added a link preview, does not
    /// outdate a press.
    private func oldestValidRevision(of message: Message, lastEdit: UInt64) throws -> UInt64 {
        guard let unchanged = try command(lastEdit).0.details?.extensions[UnchangedText.self] else { return lastEdit }
        var oldest: UInt64 = 0
        if let time = unchanged.editedAt {
            oldest = try SeqSearch(db, partition, key).last { $0.sentAt <= time }
        } else if try command(message.seq).0.details?.stream == .open {
            // The edit that ends a streamed answer sets its text, but records no time of editing.
            oldest = message.seq + 1
        }
        if let replaced = message.details?.buttons?.replacedAfter, replaced > 0 { oldest = max(oldest, replaced &+ 1) }
        return min(oldest, lastEdit)
    }
}
