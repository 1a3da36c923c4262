package import RoostModel

/// The client has received everything up to delivery number `n`.
package struct ClientAck: ClientOperation, Sendable, Equatable {
    package var n: UInt64
    package init(_ n: UInt64) { self.n = n }

    static var ops: [String] { ["ack"] }
    var frame: ClientFrame { .ack(self) }
    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) { n = try json.required("n") }
    package func writeFields(to json: inout JSONText) { json.field("n", n) }
}

/// The user has read a conversation up to `seq`.
package struct ClientRead: ClientOperation, Sendable, Equatable {
    package var conversation: ConversationID
    package var seq: UInt64
    /// If it is set, only the thread with this root is read, and not the main line.
    package var thread: UInt64?
    /// Whether all threads are read as well as the main line.
    package var includesThreads: Bool = false
    package init(_ conversation: ConversationID, seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    package var isOfMainLine: Bool { thread == nil }

    static var ops: [String] { ["read"] }
    var frame: ClientFrame { .read(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        try self.init(json.required("conversation_id"), seq: json.seq("seq"))
        thread = try json.optional("thread", "the seq of a message", \.seq)
        includesThreads = try json.optional("threads") ?? false
        if thread != nil, includesThreads { throw .invalid("threads", "left out if thread is given") }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        json.field("seq", seq)
        json.field("thread", ifPresent: thread)
        if includesThreads { json.field("threads", true) }
    }

}

/// The conversation that the client has on screen, if any.
package struct ClientFocus: ClientOperation, Sendable, Equatable {
    package var conversation: ConversationID?
    package init(_ conversation: ConversationID?) { self.conversation = conversation }

    static var ops: [String] { ["focus"] }
    var frame: ClientFrame { .focus(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        if json["conversation_id"]?.span.kind != .null { conversation = try json.optional("conversation_id") }
    }

    package func writeFields(to json: inout JSONText) { json.field("conversation_id", conversation) }

}

/// Answered by `pong`. Browsers need it, because they cannot see WebSocket pings.
package struct ClientPing: ClientOperation, Sendable, Equatable {
    package init() {}

    static var ops: [String] { ["ping"] }
    var frame: ClientFrame { .ping(self) }
    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {}
    package func writeFields(to json: inout JSONText) {}
}
