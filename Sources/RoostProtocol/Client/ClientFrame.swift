public import NIOCore
public import RoostModel

/// Codes of `error` frames. Raw values are on the wire.
public enum ErrorCode: String, Sendable, Hashable, CaseIterable {
    case invalidJSON = "invalid_json"
    case missingField = "missing_field"
    case unknownOp = "unknown_op"
    case invalidField = "invalid_field"
    case unknownConversation = "unknown_conversation"
    case unknownUser = "unknown_user"
    case unknownFile = "unknown_file"
    case notMember = "not_member"
    case notAllowed = "not_allowed"
    case rejected = "rejected"
    case idReused = "id_reused"
    case tooLarge = "too_large"
    case unknownMessage = "unknown_message"
    case rateLimited = "rate_limited"
    case unavailable = "unavailable"

    /// The outcome is unknown, and sending again with the id is safe.
    public var retryable: Bool { self == .rateLimited || self == .unavailable }
}

/// What a client asks to be sent. At least one of `conversation` and `toUser` is set.
public struct ClientSend: Sendable, Equatable {
    /// Nil: the server makes one.
    public var id: MessageID?
    public var conversation: ConversationID?
    /// A user's id or name, as written.
    public var toUser: String?
    /// 1 to 64 bytes of UTF-8.
    public var type: String
    /// One JSON value, byte for byte; a slice of the frame.
    public var content: ByteBuffer
    public var details: MessageDetails?
    public init(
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
}

/// Why a client's frame is refused; the session continues.
public struct ClientFrameError: Error, Sendable, Equatable {
    public var code: ErrorCode
    /// Names the field that is wrong.
    public var detail: String
    /// The frame's own id, where it could be read.
    public var id: MessageID?
    public init(code: ErrorCode, detail: String, id: MessageID? = nil) {
        self.code = code
        self.detail = detail
        self.id = id
    }
}

/// A frame from a client.
public enum ClientFrame: Sendable, Equatable {
    case send(ClientSend)
    /// Everything up to this delivery number.
    case ack(UInt64)
    case subscribe(ClientSubscription)
    case token(ClientToken)
    case typing(ConversationID, isTyping: Bool)
    case change(ClientChange)
    /// What the client shows just now.
    case focus(ConversationID?)
    /// The user has read everything up to this seq.
    case read(ConversationID, seq: UInt64)
    /// Answered by `pong`, for clients that see no pings of the protocol, as in browsers.
    case ping

    /// Longest `to_user`, in bytes.
    public static let maxUserText = 1024
    /// Longest `type`, in bytes.
    public static let maxType = WireBounds.messageType

    private static let keys: [StaticString] = [
        "op", "id", "conversation_id", "to_user", "toUser", "type", "content", "n", "presence", "token",
        "on", "seq", "emoji", "pinned", "reply_to", "mentions", "silent", "meta", "ttl", "attachments",
    ]
    enum Key {
        static let op = 0
        static let id = 1
        static let conversation = 2
        static let toUser = 3
        static let toUserAlias = 4
        static let type = 5
        static let content = 6
        static let n = 7
        static let presence = 8
        static let token = 9
        static let on = 10
        static let seq = 11
        static let emoji = 12
        static let pinned = 13
        static let replyTo = 14
        static let mentions = 15
        static let silent = 16
        static let meta = 17
        static let ttl = 18
        static let attachments = 19
    }

    /// Reads the readable bytes of `text`. Content longer than `contentLimit` bytes is `too_large`. A member of ours that
    /// appears twice is an `invalid_field`; members not known are ignored.
    /// - Parameter userID: turns a username into an id, for fields that take both.
    public init(parsing text: ByteBuffer, contentLimit: Int, userID: (String) -> UserID? = { _ in nil })
        throws(ClientFrameError)
    {
        let result = text.withUnsafeReadableBytes { bytes in
            Result { () throws(ClientFrameError) in
                try Self.parse(bytes, of: text, contentLimit: contentLimit, userID: userID)
            }
        }
        self = try result.get()
    }

    /// The fields of a `send` in the body of an HTTP call, which may say in other ways where the message goes.
    public static func send(parsing text: ByteBuffer, contentLimit: Int, userID: (String) -> UserID?)
        throws(ClientFrameError) -> ClientSend
    {
        let result = text.withUnsafeReadableBytes { bytes in
            Result { () throws(ClientFrameError) -> ClientSend in
                let (object, id) = try fields(in: bytes)
                return try send(
                    object, id: id, text: text, contentLimit: contentLimit, userID: userID, needsTarget: false)
            }
        }
        return try result.get()
    }

    private static func fields(in bytes: UnsafeRawBufferPointer) throws(ClientFrameError) -> (JSONObject, MessageID?) {
        let object: JSONObject
        do {
            object = try JSONObject(bytes, keys: keys)
        } catch {
            throw ClientFrameError(code: .invalidJSON, detail: "byte \(error.offset): \(error.reason)")
        }
        // An id that can be read goes into every error, whatever else is wrong.
        let id = object[Key.id].flatMap(object.uuid).map { MessageID($0) }
        if let duplicate = object.duplicate {
            throw ClientFrameError(code: .invalidField, detail: "duplicate field \(keys[duplicate])", id: id)
        }
        return (object, id)
    }

    private static func parse(
        _ bytes: UnsafeRawBufferPointer, of text: ByteBuffer, contentLimit: Int, userID: (String) -> UserID?
    ) throws(ClientFrameError) -> ClientFrame {
        let (object, id) = try fields(in: bytes)
        var op = "send"
        if let value = object[Key.op] {
            guard let text = object.string(value) else { throw invalid("op", "a string", id) }
            op = text
        }
        switch op {
        case "send": return .send(try send(object, id: id, text: text, contentLimit: contentLimit, userID: userID))
        case "ack":
            guard let value = object[Key.n] else {
                throw ClientFrameError(code: .missingField, detail: "n is missing", id: id)
            }
            guard let n = object.unsigned(value) else { throw invalid("n", "a whole number, 0 or more", id) }
            return .ack(n)
        case "subscribe":
            guard let value = object[Key.presence] else {
                throw ClientFrameError(code: .missingField, detail: "presence is missing", id: id)
            }
            // Each name has to be normalised and hashed, so there may be only a few.
            guard let texts = object.strings(value), texts.count(where: { UserID($0) == nil }) <= maxMentions else {
                throw invalid("presence", "an array of user ids and up to \(maxMentions) names", id)
            }
            let users = texts.compactMap { UserID($0) ?? userID($0) }
            guard users.count == texts.count else { throw invalid("presence", "an array of user ids or names", id) }
            return .subscribe(ClientSubscription(id: id, users: users))
        case "token":
            guard let value = object[Key.token] else {
                throw ClientFrameError(code: .missingField, detail: "token is missing", id: id)
            }
            guard let token = object.string(value), (1...ClientToken.maxLength).contains(token.utf8.count) else {
                throw invalid("token", "a string of at most \(ClientToken.maxLength) bytes", id)
            }
            return .token(ClientToken(id: id, token: token))
        case "typing":
            let conversation = try conversation(object, id)
            guard let on = object[Key.on].map(object.bool) ?? true else { throw invalid("on", "true or false", id) }
            return .typing(conversation, isTyping: on)
        case "focus":
            guard let value = object[Key.conversation], value.kind != .null else { return .focus(nil) }
            return .focus(try conversation(object, id))
        case "read": return .read(try conversation(object, id), seq: try seq(object, id))
        case "edit", "delete", "react", "pin":
            if object[Key.id] != nil && id == nil { throw invalid("id", "a UUID", nil) }
            return .change(
                ClientChange(
                    id: id, conversation: try conversation(object, id), target: try seq(object, id),
                    kind: try change(op, object, id: id, text: text, contentLimit: contentLimit)))
        case "ping": return .ping
        default: throw ClientFrameError(code: .unknownOp, detail: "unknown op", id: id)
        }
    }

    private static func send(
        _ object: JSONObject, id: MessageID?, text: ByteBuffer, contentLimit: Int, userID: (String) -> UserID?,
        needsTarget: Bool = true
    ) throws(ClientFrameError) -> ClientSend {
        if object[Key.id] != nil && id == nil { throw invalid("id", "a UUID", nil) }
        var conversation: ConversationID?
        if let value = object[Key.conversation] {
            guard let uuid = object.uuid(value) else { throw invalid("conversation_id", "a UUID", id) }
            conversation = ConversationID(uuid)
        }
        if object[Key.toUser] != nil && object[Key.toUserAlias] != nil {
            throw ClientFrameError(code: .invalidField, detail: "duplicate field to_user", id: id)
        }
        var toUser: String?
        if let value = object[Key.toUser] ?? object[Key.toUserAlias] {
            guard let name = object.string(value), (1...maxUserText).contains(name.utf8.count) else {
                throw invalid("to_user", "a user's id or name", id)
            }
            toUser = name
        }
        let type = try type(object, id)
        guard conversation != nil || toUser != nil || !needsTarget else {
            throw ClientFrameError(code: .missingField, detail: "conversation_id or to_user is missing", id: id)
        }
        let content = try content(object, id: id, text: text, limit: contentLimit)
        return ClientSend(
            id: id, conversation: conversation, toUser: toUser, type: type, content: content,
            details: try details(object, id: id, text: text, userID: userID))
    }

    static func content(
        _ object: JSONObject, id: MessageID?, text: ByteBuffer, limit: Int
    ) throws(ClientFrameError) -> ByteBuffer {
        guard let content = object[Key.content],
            let slice = text.getSlice(at: text.readerIndex + content.range.lowerBound, length: content.range.count)
        else { throw ClientFrameError(code: .missingField, detail: "content is missing", id: id) }
        guard content.range.count <= limit else {
            throw ClientFrameError(code: .tooLarge, detail: "content is longer than \(limit) bytes", id: id)
        }
        return slice
    }

    static func type(_ object: JSONObject, _ id: MessageID?) throws(ClientFrameError) -> String {
        guard let value = object[Key.type] else { return "text" }
        guard let text = object.string(value), (1...maxType).contains(text.utf8.count) else {
            throw invalid("type", "a string of 1 to \(maxType) bytes", id)
        }
        return text
    }

    private static func conversation(
        _ object: JSONObject, _ id: MessageID?
    ) throws(ClientFrameError) -> ConversationID {
        guard let value = object[Key.conversation] else {
            throw ClientFrameError(code: .missingField, detail: "conversation_id is missing", id: id)
        }
        guard let conversation = object.uuid(value) else { throw invalid("conversation_id", "a UUID", id) }
        return ConversationID(conversation)
    }

    private static func seq(_ object: JSONObject, _ id: MessageID?) throws(ClientFrameError) -> UInt64 {
        guard let value = object[Key.seq] else {
            throw ClientFrameError(code: .missingField, detail: "seq is missing", id: id)
        }
        guard let seq = object.seq(value) else { throw invalid("seq", "a positive whole number", id) }
        return seq
    }

    static func invalid(_ field: String, _ wanted: String, _ id: MessageID?) -> ClientFrameError {
        ClientFrameError(code: .invalidField, detail: "\(field) must be \(wanted)", id: id)
    }
}

extension ClientFrame {
    /// The frame as a client writes it.
    public func write(into buffer: inout ByteBuffer) {
        switch self {
        case .ack(let n):
            buffer.writeStaticString("{\"op\":\"ack\",\"n\":")
            buffer.writeJSON(number: n)
        case .subscribe(let subscription): subscription.write(into: &buffer)
        case .token(let token): token.write(into: &buffer)
        case .typing(let conversation, let isTyping):
            buffer.writeStaticString("{\"op\":\"typing\",\"conversation_id\":")
            buffer.writeJSON(id: conversation)
            buffer.writeStaticString(isTyping ? ",\"on\":true" : ",\"on\":false")
        case .focus(let conversation):
            buffer.writeStaticString("{\"op\":\"focus\",\"conversation_id\":")
            if let conversation {
                buffer.writeJSON(id: conversation)
            } else {
                buffer.writeStaticString("null")
            }
        case .read(let conversation, let seq):
            buffer.writeStaticString("{\"op\":\"read\",\"conversation_id\":")
            buffer.writeJSON(id: conversation)
            buffer.writeStaticString(",\"seq\":")
            buffer.writeJSON(number: seq)
        case .change(let change): change.write(into: &buffer)
        case .ping: buffer.writeStaticString("{\"op\":\"ping\"")
        case .send(let send):
            buffer.writeStaticString("{\"op\":\"send\"")
            if let id = send.id {
                buffer.writeStaticString(",\"id\":")
                buffer.writeJSON(id: id)
            }
            if let conversation = send.conversation {
                buffer.writeStaticString(",\"conversation_id\":")
                buffer.writeJSON(id: conversation)
            }
            if let toUser = send.toUser {
                buffer.writeStaticString(",\"to_user\":")
                buffer.writeJSON(string: toUser)
            }
            buffer.writeStaticString(",\"type\":")
            buffer.writeJSON(string: send.type)
            buffer.writeStaticString(",\"content\":")
            buffer.writeImmutableBuffer(send.content)
            if let details = send.details { JSONMessage.write(details, into: &buffer) }
            if let ttl = send.details?.ttl {
                buffer.writeStaticString(",\"ttl\":")
                buffer.writeJSON(number: UInt64(ttl))
            }
        }
        buffer.writeInteger(UInt8(ascii: "}"))
    }
}
