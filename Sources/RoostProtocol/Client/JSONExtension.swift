package import RoostModel

/// The JSON form of a value that a feature adds to messages.
package protocol JSONExtension: ExtensionValue {
    /// Reads a client's send, and checks what can be checked without the conversation.
    static func read(sent json: JSONObject, into details: inout MessageDetails) throws(FrameError)
    /// A value that may name users by their usernames implements this too.
    static func read(sent json: JSONObject, userID: (String) -> UserID?, into details: inout MessageDetails)
        throws(FrameError)
    /// Reads a message or a change as a node has written it.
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
    /// The `changed` frame of an edit or a deletion of the message.
    case change
}

/// The JSON forms of an `ExtensionChange`.
package protocol JSONChange: ExtensionValue {
    /// The values of `op` with which clients ask for it.
    static var ops: [String] { get }
    /// The `kind` of its `changed` frames.
    static var kind: String { get }
    /// Only sessions that have named this feature get those frames.
    static var feature: String { get }
    var op: String { get }

    init(asked json: JSONObject, op: String) throws(FrameError)
    func writeAskedFields(to json: inout JSONText)
    init(received json: JSONObject) throws(FrameError)
    func writeFields(to json: inout JSONText)
}

/// Frames are read and written by these lists, in nodes and in the Swift SDK.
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
