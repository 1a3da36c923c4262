package import RoostModel

/// The JSON form of a message extension, which is a value that a feature adds to messages, such as a poll.
package protocol JSONExtension: ExtensionValue {
    /// Reads the value from a message that a client sends, and checks what can be checked without knowing the
    /// conversation.
    static func read(sent json: JSONObject, into details: inout MessageDetails) throws(FrameError)
    /// Reads the value from a message that a client sends, with `userID` to look up usernames. Only values that can
    /// name users need to implement this method.
    static func read(sent json: JSONObject, userID: (String) -> UserID?, into details: inout MessageDetails)
        throws(FrameError)
    /// Reads the value from a message, or from a change of a message, that a node has written.
    static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError)
    func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText)
}

extension JSONExtension {
    package static func read(sent json: JSONObject, userID: (String) -> UserID?, into details: inout MessageDetails)
        throws(FrameError)
    {
        try read(sent: json, into: &details)
    }
}

/// The kinds of JSON object in which an extension's fields can stand.
package enum JSONPlace: Sendable {
    case send
    case message
    /// The `changed` frame that reports an edit or a deletion of the message.
    case change
}

/// The JSON forms of a change that a feature makes to a message, such as a vote in a poll. One form is the frame in
/// which a client asks for the change, and the other is the `changed` frame that reports it.
package protocol JSONChange: ExtensionValue {
    /// The values of `op` in the frames with which clients ask for the change.
    static var ops: [String] { get }
    /// The `kind` in the `changed` frames that report the change.
    static var kind: String { get }
    /// The name that a session must list in its `features` to get the `changed` frames of this kind.
    static var feature: String { get }
    var op: String { get }

    init(asked json: JSONObject, op: String) throws(FrameError)
    func writeAskedFields(to json: inout JSONText)
    init(received json: JSONObject) throws(FrameError)
    func writeFields(to json: inout JSONText)
}

/// Lists all message extensions and their changes. Nodes and the Swift SDK both use these lists to read and write
/// frames.
package enum JSONExtensions {
    static let values: [any JSONExtension.Type] = [
        ThreadReply.self, ThreadSummary.self, Poll.self, LinkPreview.self, CallSummary.self, UnchangedText.self,
        Buttons.self, AgentLabel.self, ScheduledLabel.self,
    ]
    package static let changes: [any JSONChange.Type] = [PollChange.self, ButtonPress.self]
}

extension MessageDetails {
    mutating func readExtensions(sent json: JSONObject, userID: (String) -> UserID?) throws(FrameError) {
        for kind in JSONExtensions.values { try kind.read(sent: json, userID: userID, into: &self) }
    }

    mutating func readExtensions(received json: JSONObject) throws(FrameError) {
        for kind in JSONExtensions.values { try kind.read(received: json, into: &self) }
    }

    func writeExtensions(in place: JSONPlace, to json: inout JSONText) {
        for case let value as any JSONExtension in extensions.all { value.writeFields(in: place, of: self, to: &json) }
    }
}

extension ExtensionChange {
    var json: (any JSONChange)? { value as? any JSONChange }
    package var kind: String { json.map { type(of: $0).kind } ?? "" }
    package var feature: String { json.map { type(of: $0).feature } ?? "" }

    init(asked json: JSONObject, op: String) throws(FrameError) {
        guard let form = JSONExtensions.changes.first(where: { $0.ops.contains(op) }) else {
            throw .invalid("op", "a change")
        }
        self.init(try form.init(asked: json, op: op))
    }

    init(received json: JSONObject, kind: String) throws(FrameError) {
        guard let form = JSONExtensions.changes.first(where: { $0.kind == kind }) else {
            throw .invalid("kind", "a known kind of change")
        }
        self.init(try form.init(received: json))
    }
}
