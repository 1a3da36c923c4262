package import RoostModel

/// Asks for all that a returning device needs besides its messages: the user's account, their blocks, what has changed
/// in their list of conversations, and some profiles. The response is one `overview` frame.
package struct ClientOverview: ClientOperation, Sendable, Equatable {
    /// The most profiles that an overview may ask for. A frame with more gets `invalid_field`.
    package static let maxPeople: Int = 100

    package var id: MessageID?
    /// The `state` of the list that the device has stored.
    package var since: String?
    /// The users whose current profiles the device wants.
    package var people: [UserID]

    package init(id: MessageID? = nil, since: String? = nil, people: [UserID] = []) {
        self.id = id
        self.since = since
        self.people = people
    }

    static var ops: [String] { ["overview"] }
    var frame: ClientFrame { .overview(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        try self.init(id: json.readableID, since: json.optional("since"), people: json.optional("people") ?? [])
        guard people.count <= Self.maxPeople else { throw .invalid("people", "at most \(Self.maxPeople) user ids") }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", ifPresent: id)
        json.field("since", ifPresent: since)
        if !people.isEmpty { json.field("people", people) }
    }
}

/// Asks for a `conversation` frame that lists the members, even in a session whose other frames leave them out.
package struct ClientDescribe: ClientOperation, Sendable, Equatable {
    package var conversation: ConversationID

    package init(_ conversation: ConversationID) { self.conversation = conversation }

    static var ops: [String] { ["describe"] }
    var frame: ClientFrame { .describe(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        conversation = try json.required("conversation_id")
    }

    package func writeFields(to json: inout JSONText) { json.field("conversation_id", conversation) }
}
