package import RoostModel

extension CallSummary.Outcome: JSONReadable {}

/// The JSON form of the summary of a voice call, which is attached to the message that records the call.
extension CallSummary: JSONExtension, NestedRecord {
    /// Ignores a `call` field that a client sends, like any unknown field, so that nobody can forge the record of a
    /// voice call.
    package static func read(sent json: JSONObject, into details: inout MessageDetails) {}

    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        if let summary: Self = try json.optional("call") { details.call = summary }
    }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(json.required("outcome"), isVideo: json.required("video"), duration: json.required("duration"))
        hasFailed = try json.optional("failed") ?? false
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        if !isErased { json.field("call", self) }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("outcome", outcome.name)
        json.field("video", isVideo)
        json.field("duration", duration)
        if hasFailed { json.field("failed", true) }
    }
}
