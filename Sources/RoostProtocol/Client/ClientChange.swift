public import NIOCore
public import RoostModel

/// A change of a message that a client asks for.
public struct ClientChange: Sendable, Equatable {
    public enum Kind: Sendable, Equatable {
        /// The content is a slice of the frame.
        case edit(type: String, content: ByteBuffer)
        case delete
        /// All of the user's reactions.
        case react([String])
        case pin(Bool)
    }
    /// Nil: the server makes one.
    public var id: MessageID?
    public var conversation: ConversationID
    /// The seq of the message.
    public var target: UInt64
    public var kind: Kind
    public init(id: MessageID?, conversation: ConversationID, target: UInt64, kind: Kind) {
        self.id = id
        self.conversation = conversation
        self.target = target
        self.kind = kind
    }

    /// All but the closing brace.
    func write(into buffer: inout ByteBuffer) {
        let op: StaticString =
            switch kind {
            case .edit: "edit"
            case .delete: "delete"
            case .react: "react"
            case .pin: "pin"
            }
        buffer.writeStaticString("{\"op\":\"")
        buffer.writeStaticString(op)
        buffer.writeStaticString("\"")
        if let id {
            buffer.writeStaticString(",\"id\":")
            buffer.writeJSON(id: id)
        }
        buffer.writeStaticString(",\"conversation_id\":")
        buffer.writeJSON(id: conversation)
        buffer.writeStaticString(",\"seq\":")
        buffer.writeJSON(number: target)
        switch kind {
        case .edit(let type, let content):
            buffer.writeStaticString(",\"type\":")
            buffer.writeJSON(string: type)
            buffer.writeStaticString(",\"content\":")
            buffer.writeImmutableBuffer(content)
        case .delete: break
        case .react(let emoji):
            buffer.writeStaticString(",\"emoji\":")
            buffer.writeJSON(strings: emoji)
        case .pin(let pinned): buffer.writeStaticString(pinned ? ",\"pinned\":true" : ",\"pinned\":false")
        }
    }
}

extension ClientFrame {
    /// Reactions of one user to one message.
    public static let maxReactions = 8
    public static let maxMentions = 50
    /// Bytes of `meta`.
    public static let maxMeta = 1024

    static func change(
        _ op: String, _ object: JSONObject, id: MessageID?, text: ByteBuffer, contentLimit: Int
    ) throws(ClientFrameError) -> ClientChange.Kind {
        switch op {
        case "edit":
            return .edit(
                type: try type(object, id), content: try content(object, id: id, text: text, limit: contentLimit))
        case "react":
            guard let value = object[Key.emoji] else {
                throw ClientFrameError(code: .missingField, detail: "emoji is missing", id: id)
            }
            guard let emoji = object.strings(value), emoji.count <= maxReactions, Set(emoji).count == emoji.count,
                emoji.allSatisfy(isEmoji)
            else { throw invalid("emoji", "an array of up to \(maxReactions) different emoji", id) }
            return .react(emoji)
        case "pin":
            guard let pinned = object[Key.pinned].map(object.bool) ?? true else {
                throw invalid("pinned", "true or false", id)
            }
            return .pin(pinned)
        default: return .delete
        }
    }

    /// Exactly one emoji. Whole blocks of pictographs count, so that next year's emoji work with this year's server.
    private static func isEmoji(_ text: String) -> Bool {
        func isPictograph(_ scalar: Unicode.Scalar) -> Bool {
            !scalar.isASCII && scalar.properties.isEmoji || (0x1f300...0x1faff).contains(scalar.value)
        }
        let scalars = text.unicodeScalars
        guard text.utf8.count <= 64, text.count == 1, let first = scalars.first else { return false }
        let isKeycap = first.properties.isEmoji && scalars.last == "\u{20e3}"
        guard isPictograph(first) || isKeycap else { return false }
        return scalars.dropFirst().allSatisfy { scalar in
            switch scalar.value {
            // The joiner, the keycap, the emoji variation selector, and the tags of regional flags.
            case 0x200d, 0x20e3, 0xfe0f, 0xe0020...0xe007f: true
            default: isPictograph(scalar)
            }
        }
    }

    static func details(
        _ object: JSONObject, id: MessageID?, text: ByteBuffer, userID: (String) -> UserID?
    ) throws(ClientFrameError) -> MessageDetails? {
        var details = MessageDetails()
        if let value = object[Key.replyTo] {
            guard let seq = object.seq(value) else {
                throw invalid("reply_to", "the seq of a message", id)
            }
            details.replyTo = seq
        }
        if let value = object[Key.mentions] {
            guard let mentions = object.strings(value), mentions.count <= maxMentions else {
                throw invalid("mentions", "an array of up to \(maxMentions) user ids or names, or \"all\"", id)
            }
            for mention in mentions {
                guard let user = mention == "all" ? UserID.everybody : UserID(mention) ?? userID(mention) else {
                    throw invalid("mentions", "an array of user ids or names, or \"all\"", id)
                }
                if !details.mentions.contains(user) { details.mentions.append(user) }
            }
        }
        if let value = object[Key.silent] {
            guard let isSilent = object.bool(value) else { throw invalid("silent", "true or false", id) }
            details.isSilent = isSilent
        }
        if let value = object[Key.meta] {
            guard value.kind == .object, value.range.count <= maxMeta else {
                throw invalid("meta", "an object of up to \(maxMeta) bytes", id)
            }
            let slice = text.getSlice(at: text.readerIndex + value.range.lowerBound, length: value.range.count)
            details.meta = slice.map { ByteBuffer(buffer: $0) }
        }
        if let value = object[Key.ttl] {
            let allowed = MessageDetails.allowedTTL
            guard let ttl = object.unsigned(value).flatMap(UInt32.init(exactly:)), allowed.contains(ttl) else {
                throw invalid(
                    "ttl", "a whole number of seconds from \(allowed.lowerBound) to \(allowed.upperBound)", id)
            }
            details.ttl = ttl
        }
        if let value = object[Key.attachments] {
            guard let given = object.attachments(value), given.count <= Attachment.maxPerMessage else {
                throw invalid("attachments", "an array of up to \(Attachment.maxPerMessage) objects with a file_id", id)
            }
            details.attachments = given.map { Attachment(file: $0.file) }
        }
        return details.isEmpty ? nil : details
    }
}
