package import NIOCore
package import RoostModel

/// What a client asks to be sent. At least one of `conversation` and `toUser` is set.
package struct ClientSend: ClientOperation, Sendable, Equatable {
    /// Nil: the server makes one.
    package var id: MessageID?
    package var conversation: ConversationID?
    /// A user's id or name, as written.
    package var toUser: String?
    /// 1 to 64 bytes of UTF-8.
    package var type: String
    /// One JSON value, byte for byte; a slice of the frame.
    package var content: ByteBuffer
    package var details: MessageDetails?
    package var trace: TraceParent?
    /// Whether the `ttl` in `details` gives way to a shorter one of the conversation.
    package var yieldsToTimer: Bool = false
    /// The last seq that the sender had when they wrote the message. Their read mark moves only that far.
    package var readSeq: UInt64?
    package init(
        id: MessageID?, conversation: ConversationID?, toUser: String? = nil, type: String = "text",
        content: ByteBuffer, details: MessageDetails? = nil
    ) {
        self.id = id
        self.conversation = conversation
        self.toUser = toUser
        self.type = type
        self.content = content
        self.details = details
    }

    /// Longest `to_user`, in bytes.
    package static let maxUserText = 1024
    package static let maxMentions = 50
    /// Longest `meta`, in bytes.
    package static let maxMeta = 1024

    /// Reads the body of an HTTP call, which may say in other ways where the message goes.
    package init(parsing text: ByteBuffer, contentLimit: Int, userID: @escaping (String) -> UserID?) throws(FrameError)
    {
        let input = ClientInput(text: text, contentLimit: contentLimit, userID: userID, needsTarget: false)
        self = try JSONObject.read(text) { json throws(FrameError) in try Self(json, input) }
    }

    static var ops: [String] { ["send"] }
    var frame: ClientFrame { .send(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        id = try json.optional("id")
        trace = json.trace
        conversation = try json.optional("conversation_id")
        let hasAlias = json["toUser"] != nil
        if hasAlias, json["to_user"] != nil { throw .duplicate("to_user") }
        toUser = try json.optional(hasAlias ? "toUser" : "to_user", "a user's id or name") {
            $0.string(upTo: Self.maxUserText)
        }
        type = try input.type(in: json)
        if input.needsTarget, conversation == nil, toUser == nil { throw .missing("conversation_id or to_user") }
        content = try input.content(in: json)
        details = try input.details(in: json)
        yieldsToTimer = try json.optional("ttl_is_max") ?? false
        readSeq = try json.optional("read_seq")
        guard details?.stream != nil else { return }
        guard input.needsTarget else { throw .invalid("streaming", "sent in a session, not over HTTP") }
        guard content == ByteBuffer(staticString: "\"\""), details?.attachments.isEmpty == true else {
            throw .invalid("content", "an empty string, without attachments, when streaming: append the text")
        }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", ifPresent: id)
        json.field("traceparent", ifPresent: trace?.description)
        json.field("conversation_id", ifPresent: conversation)
        json.field("to_user", ifPresent: toUser)
        json.field("type", type)
        json.field("content", content)
        details?.writeFields(in: .send, to: &json)
        json.field("ttl", ifPresent: details?.ttl)
        if yieldsToTimer { json.field("ttl_is_max", true) }
        json.field("read_seq", ifPresent: readSeq)
    }

}

extension ClientInput {
    func type(in json: JSONObject) throws(FrameError) -> String {
        let limit = Message.maxType
        return try json.optional("type", "a string of 1 to \(limit) bytes") { $0.string(upTo: limit) } ?? "text"
    }

    func content(in json: JSONObject) throws(FrameError) -> ByteBuffer {
        let content = try json.required("content", "JSON") { $0.slice(of: text) }
        guard content.readableBytes <= contentLimit else {
            throw FrameError(code: .tooLarge, detail: "content is longer than \(contentLimit) bytes")
        }
        return content
    }

    fileprivate func details(in json: JSONObject) throws(FrameError) -> MessageDetails? {
        let (ttls, maxFiles) = (MessageDetails.allowedTTL, Attachment.maxPerMessage)
        var details = try MessageDetails(
            replyTo: json.optional("reply_to", "the seq of a message", \.seq),
            mentions: mentions(in: json) ?? [],
            isSilent: json.optional("silent") ?? false,
            meta: json.optional("meta", "an object of up to \(ClientSend.maxMeta) bytes") {
                $0.span.kind == .object && $0.span.range.count <= ClientSend.maxMeta ? ByteBuffer(json: $0) : nil
            },
            ttl: json.optional("ttl", "a whole number of seconds from \(ttls.lowerBound) to \(ttls.upperBound)") {
                UInt32(json: $0).flatMap { ttls.contains($0) ? $0 : nil }
            },
            attachments: json.optional("attachments", "an array of up to \(maxFiles) objects with a file_id") {
                guard let given = [Attachment](json: $0), given.count <= maxFiles else { return nil }
                return given.map { Attachment(file: $0.file) }
            } ?? [],
            isForwarded: json.optional("forwarded") ?? false,
            stream: json.optional("streaming") == true ? .open : nil)
        try details.readExtensions(sent: json, userID: userID)
        return details.isEmpty ? nil : details
    }

    func mentions(in json: JSONObject) throws(FrameError) -> [UserID]? {
        try json.optional(
            "mentions", "an array of up to \(ClientSend.maxMentions) user ids or names, or \"all\"", mentions(_:))
    }

    private func mentions(_ list: JSONNode) -> [UserID]? {
        guard let names = [String](json: list), names.count <= ClientSend.maxMentions else { return nil }
        var users: [UserID] = []
        for name in names {
            guard let user = name == "all" ? UserID.everybody : UserID(name) ?? userID(name) else { return nil }
            if !users.contains(user) { users.append(user) }
        }
        return users
    }
}
