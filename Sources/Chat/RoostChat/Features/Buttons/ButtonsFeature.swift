public import RoostCore
public import RoostModel
internal import RoostProtocol

/// Implements the buttons that bots attach to messages. A press is stored in the log as a change of the message. The
/// leader decides one change of a message at a time, so the first press wins.
enum ButtonsFeature: Feature, MessageExtension {
    static let extensions: [any MessageExtension.Type] = [Self.self]
    static var values: [any (ExtensionValue & WireValue).Type] { [Buttons.self, ButtonPress.self] }

    static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection? {
        if change.details?.buttons != nil, message.details?.poll != nil { return .limitExceeded }
        guard let press = change.change?.press else { return nil }
        guard let buttons = message.details?.buttons else {
            return message.state?.editedAt == nil ? .invalid : .textChanged
        }
        if buttons.pressed != nil { return .ended }
        if press.revision ?? .max < buttons.lastEdit { return .textChanged }
        guard buttons.items.contains(where: { $0.id?.utf8.elementsEqual(press.button.utf8) == true }) else {
            return .invalid
        }
        return buttons.users.isEmpty || buttons.users.contains(change.sender) ? nil : .notAllowed
    }

    static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message) {
        guard change.editScope?.tags.contains(Buttons.tag) == true else { return }
        // A bot that repeats the same buttons with each edit does not mean to ask again, so they do not count as
        // replaced.
        if let former = message.details?.buttons,
            details.buttons == Buttons(former.items, isOnce: former.isOnce, for: former.users)
        {
            details.buttons = former.asSent
        } else {
            details.buttons?.replacedAfter = message.revision
        }
    }

    static func explanation(of rejection: Rejection, to send: SendCommand) -> (code: ErrorCode, detail: String)? {
        if rejection == .limitExceeded, send.change != nil, send.details?.buttons != nil {
            return (.invalidField, "buttons must be left out of a poll")
        }
        guard send.change?.press != nil else { return nil }
        return switch rejection {
        case .invalid: (.invalidField, "button: the message has no button with this id")
        case .ended: (.notAllowed, "button: somebody has pressed one already")
        case .notAllowed: (.notAllowed, "button: these buttons are for other people")
        case .textChanged: (.notAllowed, "revision: the message has been edited meanwhile. Show it, and ask again")
        default: nil
        }
    }
}

extension Buttons: WireRecord {
    public static var fields: some WireFields<Self> {
        FieldList({ ($0.items, $0.isOnce, $0.users, $0.pressed, $0.replacedAfter) }) {
            var buttons = Self($0, isOnce: $1, for: $2)
            buttons.pressed = $3
            buttons.replacedAfter = $4
            return buttons
        }
    }
}

extension Buttons.Item: WireRecord {
    public static var fields: some WireFields<Self> {
        FieldList({ ($0.label, $0.id, $0.url, $0.style) }, Self.init(_:id:url:style:))
    }
}

extension Buttons.Pressed: WireRecord {
    public static var fields: some WireFields<Self> { FieldList({ ($0.button, $0.user) }, Self.init(_:by:)) }
}

extension ButtonPress: WireRecord {
    public static var fields: some WireFields<Self> { FieldList({ ($0.button, $0.revision) }, Self.init(_:revision:)) }
}
