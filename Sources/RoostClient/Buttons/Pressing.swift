internal import NIOCore
public import RoostModel
public import RoostProtocol

extension ClientChange.Kind {
    /// Pass this to `RoostSession.submit`. Others find it in `messages`, as a change with `pressedButton`.
    /// - Parameter revision: that of the message as the user saw it. If it has been edited since, the press is refused.
    public static func press(_ button: String, revision: UInt64? = nil) -> Self {
        .extended(ExtensionChange(ButtonPress(button, revision: revision)))
    }
}

extension RoostSession {
    /// Sends a text with buttons, and waits until it is committed.
    public func send(_ text: String, buttons: Buttons, to target: SendTarget) async throws(RoostError) -> Accepted {
        var details = MessageDetails()
        details.buttons = buttons
        return try await submit(content: JSONText { $0.value(text) }.bytes, to: target, details: details).accepted()
    }
}

extension LiveChat {
    /// Unlike other changes, a press is shown only once a node has accepted it: somebody else may have been first.
    public func press(_ button: String, in message: ChatMessage) throws(RoostError) {
        try change(message, "press") { ($0.button, $0.revision) = (button, message.revision) }
    }
}

extension Buttons: Encodable {
    private enum Keys: String, CodingKey { case items, once, `for`, pressed }

    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Keys.self)
        try fields.encode(items, forKey: .items)
        try fields.encode(isOnce, forKey: .once)
        try fields.encode(users, forKey: .for)
        try fields.encodeIfPresent(
            pressed.map { ["button": $0.button, "user_id": $0.user.description] }, forKey: .pressed)
    }
}
