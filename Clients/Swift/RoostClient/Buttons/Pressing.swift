public import RoostModel
public import RoostProtocol

extension ClientChange.Kind {
    /// Returns the change that presses a button of a message. Pass it to `RoostSession.submit`. Other sessions receive
    /// it in `messages`, as a change with `pressedButton`.
    /// - Parameter revision: the revision of the message as the user saw it. If the message has been edited since, the
    ///   press is refused.
    public static func press(_ button: String, revision: UInt64? = nil) -> Self {
        .extended(ExtensionChange(ButtonPress(button, revision: revision)))
    }
}

extension LiveChat {
    /// Presses a button of a message. Unlike other changes, a press is shown only once a node has accepted it, because
    /// somebody else may have pressed first.
    public func press(_ button: String, in message: ChatMessage) throws(RoostError) {
        try change(message, "press") {
            $0.button = button
            $0.revision = message.revision
        }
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
