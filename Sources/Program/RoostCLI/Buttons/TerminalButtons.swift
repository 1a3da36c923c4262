internal import RoostModel

extension MessagePrinter {
    /// Describes a message's buttons for the terminal, or says who has pressed which of them.
    func describe(_ buttons: Buttons) -> String {
        if let pressed = buttons.pressed { return "[\(name(of: pressed.user)) pressed \(pressed.button)]" }
        return "[buttons: \(buttons.items.map { "\($0.label) (\($0.id ?? $0.url ?? ""))" }.joined(separator: " | "))]"
    }
}
