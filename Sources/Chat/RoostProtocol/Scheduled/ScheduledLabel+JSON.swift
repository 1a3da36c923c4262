package import RoostModel

/// The JSON form of the label on a message that was scheduled. Clients cannot set the label.
extension ScheduledLabel: JSONExtension {
    package static func read(sent json: JSONObject, into details: inout MessageDetails) {}

    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        if try json.optional("scheduled") == true { details.extensions[Self.self] = Self(version: 0) }
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        if place == .message { json.field("scheduled", true) }
    }
}
