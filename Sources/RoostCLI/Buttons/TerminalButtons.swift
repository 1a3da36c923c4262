internal import RoostModel

extension MessagePrinter {
    func describe(_ buttons: Buttons) -> String {
        if let pressed = buttons.pressed { return "[\(name(of: pressed.user)) pressed \(pressed.button)]" }
        return "[buttons: \(buttons.items.map { "\($0.label) (\($0.id ?? $0.url ?? ""))" }.joined(separator: " | "))]"
    }
}
