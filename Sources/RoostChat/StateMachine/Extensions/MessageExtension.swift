package import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

/// A feature of a message, such as its attachments. Its `Feature` lists it, and the code that sends and changes
/// messages calls all extensions alike. None is called for a plain message, which has no details.
///
/// An extension implements only what it needs. See docs/internals/decisions/0050-message-extensions.md.
package protocol MessageExtension: SendableMetatype {
    /// The types of its values and changes.
    static var values: [any (ExtensionValue & WireValue).Type] { get }
    /// Its tables whose rows are deleted with their message, each with the column that holds the message's seq.
    static var tables: [(table: CheckedTable, column: String)] { get }

    // MARK: Sending

    /// Whether a `NodeFeature` must complete the send before it is proposed.
    static func needsScreening(_ details: MessageDetails) -> Bool
    /// The leader asks this before it proposes a send. If it is false, the sender is told to try again later.
    static func hasRoom(for send: SendCommand, in state: PartitionState) -> Bool
    /// Checks a new message when its entry is applied. It must give the same answer for the stripped entry.
    static func refusal(ofSending details: MessageDetails) -> Rejection?
    /// Records a message or a change that has got its row.
    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput)
    /// What the sender is told, if the extension has caused the refusal.
    static func explanation(of rejection: Rejection, to send: SendCommand) -> (code: ErrorCode, detail: String)?

    // MARK: Changing

    /// Whether the server makes this change for the extension, so that the sender's rights do not matter.
    static func isOwn(_ change: SendCommand) -> Bool
    /// The leader checks a change against the message as it is now.
    /// - Parameter mayModerate: whether the user could delete the message.
    static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection?
    /// Adds what the change's entry must say. An edit's `details` begin as a copy of the message's.
    static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message)
    /// Removes what no longer fits once an edit or the application has replaced the message's content.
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
