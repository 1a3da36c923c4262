package import RoostModel

extension CallSummary.Outcome: JSONReadable {}

extension CallSummary: JSONExtension, NestedRecord {
    /// A `call` in a client's send is ignored like any unknown field, so nobody can forge the message of a call.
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
