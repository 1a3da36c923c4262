package import RoostModel

/// The JSON form of the label on a message that a user's agent has sent. Clients cannot set the label.
extension AgentLabel: JSONExtension {
    package static func read(sent json: JSONObject, into details: inout MessageDetails) {}

    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        if let name: String = try json.optional("agent") { details.agent = name }
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        if !name.isEmpty { json.field("agent", name) }
    }
}
