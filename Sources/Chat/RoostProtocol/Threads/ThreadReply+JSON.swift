package import RoostModel

extension ThreadReply: JSONExtension {
    package static func read(sent json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        try read(received: json, into: &details)
        guard let root = details.thread?.root else {
            if try json.optional("also_in_main") == true { throw .invalid("also_in_main", "sent together with thread") }
            return
        }
        // A reply may quote its thread's root (the first message) even if the sender cannot read the root. So that
        // quote is dropped instead of being checked.
        if details.replyTo == root { details.replyTo = nil }
    }

    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        guard let root = try json.optional("thread", "the seq of a message", \.seq) else { return }
        details.thread = ThreadReply(root: root, isAlsoInMain: try json.optional("also_in_main") ?? false)
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        json.field("thread", root)
        if isAlsoInMain { json.field("also_in_main", true) }
        // A client that does not support threads shows the reply as a quote of the root.
        if place == .message, details.replyTo == nil { json.field("reply_to", root) }
    }
}

extension ThreadSummary: JSONExtension, JSONRecord, NestedRecord {
    package static func read(sent json: JSONObject, into details: inout MessageDetails) {}

    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        if let summary: ThreadSummary = try json.optional("replies") { details.replies = summary }
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        if place == .message { json.field("replies", self) }
    }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(
            count: json.required("count"), lastSeq: json.required("last_seq"), lastAt: json.time("last_at"),
            users: json.required("user_ids"))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("count", count)
        json.field("last_seq", lastSeq)
        json.field("last_at", microseconds: lastAt)
        json.field("user_ids", users)
    }
}
