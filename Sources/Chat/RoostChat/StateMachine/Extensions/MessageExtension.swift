package import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

/// A feature of a message, such as its attachments. An extension is listed by its `Feature`, and the code that sends
/// and changes messages calls all extensions alike. None is called for a plain message, which has no `MessageDetails`.
///
/// An extension implements only what it needs. See docs/internals/decisions/0050-message-extensions.md.
package protocol MessageExtension: SendableMetatype {
    /// The types of the values that the extension adds to messages and to their changes.
    static var values: [any (ExtensionValue & WireValue).Type] { get }
    /// The extension's tables whose rows are deleted with their message, each with the column that holds the message's
    /// seq.
    static var tables: [(table: CheckedTable, column: String)] { get }

    // MARK: Sending

    /// Returns whether the sender's node must complete the send before proposing it, for example by looking up a
    /// reply's thread. A `NodeFeature` does that.
    static func needsScreening(_ details: MessageDetails) -> Bool
    /// Returns whether the partition has room for the send. The leader asks this before it proposes a send, and if not,
    /// the sender is told to try again later.
    static func hasRoom(for send: SendCommand, in state: PartitionState) -> Bool
    /// Checks a new message when its log entry is applied. The result must be the same after the entry has been
    /// *stripped* of its content, as happens when the message is removed.
    static func refusal(ofSending details: MessageDetails) -> Rejection?
    /// Records what the extension stores about a message or a change that has been accepted as `row`.
    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput)
    /// Returns the error that the sender is shown, if the extension has caused the refusal.
    static func explanation(of rejection: Rejection, to send: SendCommand) -> (code: ErrorCode, detail: String)?

    // MARK: Changing

    /// Returns whether the server makes this change on behalf of the extension, so that the sender's rights do not
    /// matter.
    static func isOwn(_ change: SendCommand) -> Bool
    /// Checks a change against the message as it is now. The leader calls this before it proposes the change.
    /// - Parameter mayModerate: whether the user would be allowed to delete the message.
    static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection?
    /// Adds to `details` whatever the change's log entry must contain. For an edit, `details` begins as a copy of the
    /// message's.
    static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message)
    /// Removes the details that no longer fit, after an edit or the application's `before_send` hook has replaced the
    /// message's content.
    static func adapt(_ details: inout MessageDetails, toReplaced content: ByteBuffer)
}

extension MessageExtension {
    package static var values: [any (ExtensionValue & WireValue).Type] { [] }
    package static var tables: [(table: CheckedTable, column: String)] { [] }
    package static func needsScreening(_ details: MessageDetails) -> Bool { false }
    package static func hasRoom(for send: SendCommand, in state: PartitionState) -> Bool { true }
    package static func refusal(ofSending details: MessageDetails) -> Rejection? { nil }
    package static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {}
    package static func explanation(of rejection: Rejection, to send: SendCommand) -> (code: ErrorCode, detail: String)?
    {
        nil
    }
    package static func isOwn(_ change: SendCommand) -> Bool { false }
    package static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection? {
        nil
    }
    package static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message) {}
    package static func adapt(_ details: inout MessageDetails, toReplaced content: ByteBuffer) {}
}
