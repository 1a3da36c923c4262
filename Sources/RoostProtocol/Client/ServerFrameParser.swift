public import NIOCore
public import RoostModel

/// An `error` as a client reads it: a newer server may have codes that this library does not know.
public struct ServerError: Error, Sendable, Equatable {
    /// Nil for a code not known here; `codeText` has it as written.
    public var code: ErrorCode?
    public var codeText: String
    public var detail: String
    public var retryable: Bool
    public var retryAfterMilliseconds: UInt32?
    public var id: MessageID?
    public init(
        codeText: String, detail: String, retryable: Bool, retryAfterMilliseconds: UInt32? = nil, id: MessageID? = nil
    ) {
        self.code = ErrorCode(rawValue: codeText)
        self.codeText = codeText
        self.detail = detail
        self.retryable = retryable
        self.retryAfterMilliseconds = retryAfterMilliseconds
        self.id = id
    }
}

/// A server's frame that cannot be understood.
public struct ServerFrameError: Error, Sendable, Equatable {
    public var detail: String
    public init(detail: String) { self.detail = detail }
}

/// A frame from the server, as a client reads it.
public enum ServerFrame: Sendable, Equatable {
    case welcome(WelcomeFrame)
    case caughtUp(incomplete: Bool)
    /// `message` and `changed`: then its `change` is set. The content is byte for byte as the sender wrote it.
    case message(n: UInt64, Message)
    case accepted(AcceptedFrame)
    case error(ServerError)
    case skipped(SkippedFrame)
    case presence(PresenceFrame)
    case subscribed(SubscribedFrame)
    case tokenExpiring(TokenExpiringFrame)
    case tokenAccepted(TokenAcceptedFrame)
    case typing(TypingFrame)
    case receipts(ReceiptsFrame)
    /// The JSON as over HTTP; nil if the user has left it.
    case conversation(ConversationID, ByteBuffer?)
    /// A frame of a newer server: to be ignored.
    case unknown(op: String)

    /// Parses a frame. Unknown fields are ignored.
    public init(parsing text: ByteBuffer) throws(ServerFrameError) {
        let result = text.withUnsafeReadableBytes { bytes in
            Result { () throws(ServerFrameError) in try FieldReader(bytes, text: text).frame() }
        }
        self = try result.get()
    }
}

extension JSONMessage {
    /// One message object, as in answers over HTTP.
    public static func parse(_ text: ByteBuffer) throws(ServerFrameError) -> Message {
        let result = text.withUnsafeReadableBytes { bytes in
            Result { () throws(ServerFrameError) in try FieldReader(bytes, text: text).message() }
        }
        return try result.get()
    }
}

private struct FieldReader {
    enum Field: Int, CaseIterable {
        case op, id, conversation, seq, sender, origin, type, content, sentAt, n, session, node, user, device, heartbeat
        case maxFrame, window, incomplete, code, detail, retryable, retryAfter, from, to, news, left
        case added, removed, roles, name, avatar, audience
        case status, lastSeen, refused, expiresAt, expiresIn, users, count
        case number, target, kind, pinned, counts, changedUsers, editedAt, deleted, reactions, ownReactions, replyTo
        case mentions, silent, meta, attachments, marks, nodes, delivered, read
    }
    static let keys: [StaticString] = [
        "op", "id", "conversation_id", "seq", "sender_id", "origin_device_id", "type", "content", "sent_at", "n",
        "session", "node_id", "user_id", "device_id", "heartbeat", "max_frame", "window", "incomplete", "code",
        "detail", "retryable", "retry_after_ms", "from", "to", "conversation", "left",
        "added", "removed", "roles", "name", "avatar", "for", "status", "last_seen", "refused",
        "expires_at", "expires_in_ms", "user_ids", "count",
        "number", "target", "kind", "pinned", "counts", "users", "edited_at", "deleted", "reactions", "my_reactions",
        "reply_to", "mentions", "silent", "meta", "attachments", "marks", "nodes", "delivered", "read",
    ]

    let object: JSONObject
    let text: ByteBuffer

    init(_ bytes: UnsafeRawBufferPointer, text: ByteBuffer) throws(ServerFrameError) {
        self.text = text
        do {
            object = try JSONObject(bytes, keys: Self.keys)
        } catch {
            throw ServerFrameError(detail: "byte \(error.offset): \(error.reason)")
        }
        if let duplicate = object.duplicate {
            throw ServerFrameError(detail: "duplicate field \(Self.keys[duplicate])")
        }
    }

    func frame() throws(ServerFrameError) -> ServerFrame {
        let op = try string(.op)
        switch op {
        case "message": return .message(n: try number(.n), try message())
        case "changed": return .message(n: try number(.n), try change())
        case "accepted":
            return .accepted(
                AcceptedFrame(
                    id: try identifier(.id), conversation: try identifier(.conversation), seq: try number(.seq),
                    sentAt: try time(.sentAt)))
        case "error":
            return .error(
                ServerError(
                    codeText: try string(.code), detail: has(.detail) ? try string(.detail) : "",
                    retryable: has(.retryable) ? try bool(.retryable) : false,
                    retryAfterMilliseconds: has(.retryAfter) ? UInt32(clamping: try number(.retryAfter)) : nil,
                    id: has(.id) ? try identifier(.id) : nil))
        case "welcome": return .welcome(try welcome())
        case "caught_up": return .caughtUp(incomplete: has(.incomplete) ? try bool(.incomplete) : false)
        case "skipped":
            return .skipped(
                SkippedFrame(
                    conversation: try identifier(.conversation), from: try number(.from), to: try number(.to)))
        case "subscribed":
            return .subscribed(
                SubscribedFrame(
                    id: has(.id) ? try identifier(.id) : nil, refused: has(.refused) ? try users(.refused) : [])
            )
        case "presence": return .presence(try presence())
        case "token_expiring":
            return .tokenExpiring(
                TokenExpiringFrame(
                    expiresAt: Int64(clamping: try number(.expiresAt)), expiresIn: try number(.expiresIn)))
        case "token_accepted":
            return .tokenAccepted(
                TokenAcceptedFrame(
                    expiresAt: Int64(clamping: try number(.expiresAt)), id: has(.id) ? try identifier(.id) : nil))
        case "typing":
            return .typing(
                TypingFrame(
                    conversation: try identifier(.conversation), users: try users(.users),
                    count: Int(clamping: try number(.count))))
        case "receipts": return .receipts(try receipts())
        case "conversation":
            let id = object.members(try value(.news))?.first { $0.0 == "id" }
            guard let uuid = id.flatMap({ object.uuid($0.1) }) else { throw wrong(.news) }
            let isLeft = has(.left) ? try bool(.left) : false
            return .conversation(ConversationID(uuid), isLeft ? nil : try bytes(.news))
        default: return .unknown(op: op)
        }
    }

    func message() throws(ServerFrameError) -> Message {
        Message(
            id: try identifier(.id), conversation: try identifier(.conversation), seq: try number(.seq),
            number: has(.number) ? try number(.number) : 0, sender: try identifier(.sender),
            originDevice: try device(.origin), type: try string(.type), content: try bytes(.content),
            sentAt: try time(.sentAt), details: try details(), state: try state())
    }

    /// The value as it is written.
    private func bytes(_ field: Field) throws(ServerFrameError) -> ByteBuffer {
        let value = try value(field)
        guard let slice = text.getSlice(at: text.readerIndex + value.range.lowerBound, length: value.range.count)
        else { throw wrong(field) }
        return ByteBuffer(buffer: slice)
    }

    private func details() throws(ServerFrameError) -> MessageDetails? {
        var details = MessageDetails()
        if has(.replyTo) { details.replyTo = try number(.replyTo) }
        if has(.mentions) {
            for text in try strings(.mentions) {
                guard let user = text == "all" ? UserID.everybody : UserID(text) else { throw wrong(.mentions) }
                details.mentions.append(user)
            }
        }
        if has(.silent) { details.isSilent = try bool(.silent) }
        if has(.meta) { details.meta = try bytes(.meta) }
        if has(.attachments) {
            guard let attachments = object.attachments(try value(.attachments)) else { throw wrong(.attachments) }
            details.attachments = attachments
        }
        if has(.expiresAt) {
            // Both are numbers with a fraction.
            let lifetime = Double(try time(.expiresAt)) - Double(try time(.sentAt))
            details.ttl = UInt32(exactly: (lifetime / 1_000_000).rounded())
        }
        return details.isEmpty ? nil : details
    }

    private func state() throws(ServerFrameError) -> MessageState? {
        let state = MessageState(
            editedAt: has(.editedAt) ? try time(.editedAt) : nil, isDeleted: has(.deleted) ? try bool(.deleted) : false,
            isPinned: has(.pinned) ? try bool(.pinned) : false,
            reactions: has(.reactions) ? try counts(.reactions) : [],
            ownReactions: has(.ownReactions) ? try strings(.ownReactions) : [])
        return state == MessageState() ? nil : state
    }

    private func change() throws(ServerFrameError) -> Message {
        var (type, content) = ("", ByteBuffer())
        let kind: MessageChange.Kind
        switch try string(.kind) {
        case "edit":
            kind = .edit
            (type, content) = (try string(.type), try bytes(.content))
        case "delete": kind = has(.audience) ? .hide : .delete
        case "members":
            kind = .members(MembersChange(added: try users(.added), removed: try users(.removed), roles: try roles()))
        case "conversation":
            kind = .conversation(name: object.string(try value(.name)), avatar: object.string(try value(.avatar)))
        case "pin": kind = .pin(try bool(.pinned))
        case "reactions":
            kind = .reactions(ReactionChange(users: try reactionsOfUsers(), counts: try counts(.counts)))
        default: throw wrong(.kind)
        }
        // Frames don't tell who wrote the target, nor which device changed it.
        let sender: UserID = try identifier(.sender)
        return Message(
            id: try identifier(.id), conversation: try identifier(.conversation), seq: try number(.seq), sender: sender,
            originDevice: .reader, type: type, content: content, sentAt: try time(.sentAt),
            change: MessageChange(target: try number(has(.target) ? .target : .seq), author: sender, kind: kind))
    }

    private func roles() throws(ServerFrameError) -> [RoleChange] {
        guard let fields = object.members(try value(.roles)) else { throw wrong(.roles) }
        var roles: [RoleChange] = []
        for (id, value) in fields {
            guard let user = UserID(id),
                let role = MemberRole.allCases.first(where: { $0.name == object.string(value) })
            else { throw wrong(.roles) }
            roles.append(RoleChange(user: user, role: role))
        }
        return roles
    }

    private func counts(_ field: Field) throws(ServerFrameError) -> [ReactionCount] {
        guard let members = object.members(try value(field)) else { throw wrong(field) }
        var counts: [ReactionCount] = []
        for (emoji, value) in members {
            guard let count = object.unsigned(value) else { throw wrong(field) }
            counts.append(ReactionCount(emoji: emoji, count: UInt32(clamping: count)))
        }
        return counts
    }

    private func reactionsOfUsers() throws(ServerFrameError) -> [UserReactions] {
        let sets = object.elements(try value(.changedUsers)) { value -> UserReactions? in
            guard let fields = object.members(value), let id = fields.first(where: { $0.0 == "user_id" })?.1,
                let user = object.uuid(id), let emoji = fields.first(where: { $0.0 == "emoji" })?.1,
                let texts = object.strings(emoji)
            else { return nil }
            return UserReactions(user: UserID(user), emoji: texts)
        }
        guard let sets else { throw wrong(.changedUsers) }
        return sets
    }

    private func receipts() throws(ServerFrameError) -> ReceiptsFrame {
        if has(.seq) {
            let count = ReceiptCount(
                seq: try number(.seq), delivered: try number(.delivered), read: try number(.read))
            return ReceiptsFrame(conversation: try identifier(.conversation), .count(count))
        }
        let marks = object.elements(try value(.marks)) { value -> MemberMark? in
            guard let fields = object.members(value), let id = fields.first(where: { $0.0 == "user_id" })?.1,
                let user = object.uuid(id)
            else { return nil }
            func seq(_ name: String) -> UInt64 {
                fields.first { $0.0 == name }.flatMap { object.unsigned($0.1) } ?? 0
            }
            return MemberMark(user: UserID(user), delivered: seq("delivered"), read: seq("read"))
        }
        guard let marks else { throw wrong(.marks) }
        return ReceiptsFrame(conversation: try identifier(.conversation), .marks(marks))
    }

    private func presence() throws(ServerFrameError) -> PresenceFrame {
        let status: PresenceStatus
        switch try string(.status) {
        case "online": status = .online
        case "offline": status = .offline(lastSeen: has(.lastSeen) ? try time(.lastSeen) : nil)
        default: throw wrong(.status)
        }
        return PresenceFrame(user: try identifier(.user), status: status)
    }

    private func welcome() throws(ServerFrameError) -> WelcomeFrame {
        let text = try string(.session)
        guard text.utf8.count <= 16, let session = UInt64(text, radix: 16) else { throw wrong(.session) }
        return WelcomeFrame(
            session: SessionID(session), node: NodeID(try string(.node)), user: try identifier(.user),
            device: try device(.device), heartbeat: Int(clamping: try number(.heartbeat)),
            maxFrame: Int(clamping: try number(.maxFrame)), window: Int(clamping: try number(.window)),
            nodes: try strings(.nodes))
    }

    private func has(_ field: Field) -> Bool { object[field.rawValue] != nil }

    private func wrong(_ field: Field) -> ServerFrameError {
        ServerFrameError(detail: "\(Self.keys[field.rawValue]) is missing or wrong")
    }

    private func value(_ field: Field) throws(ServerFrameError) -> JSONSpan {
        guard let value = object[field.rawValue] else { throw wrong(field) }
        return value
    }

    private func string(_ field: Field) throws(ServerFrameError) -> String {
        guard let text = object.string(try value(field)) else { throw wrong(field) }
        return text
    }

    private func number(_ field: Field) throws(ServerFrameError) -> UInt64 {
        guard let number = object.unsigned(try value(field)) else { throw wrong(field) }
        return number
    }

    private func strings(_ field: Field) throws(ServerFrameError) -> [String] {
        guard let strings = object.strings(try value(field)) else { throw wrong(field) }
        return strings
    }

    private func bool(_ field: Field) throws(ServerFrameError) -> Bool {
        guard let bool = object.bool(try value(field)) else { throw wrong(field) }
        return bool
    }

    private func time(_ field: Field) throws(ServerFrameError) -> Int64 {
        guard let time = object.microseconds(try value(field)) else { throw wrong(field) }
        return time
    }

    private func identifier<Kind>(_ field: Field) throws(ServerFrameError) -> Identifier<Kind> {
        guard let uuid = object.uuid(try value(field)) else { throw wrong(field) }
        return Identifier(uuid)
    }

    private func users(_ field: Field) throws(ServerFrameError) -> [UserID] {
        guard let uuids = object.uuids(try value(field)) else { throw wrong(field) }
        return uuids.map { UserID($0) }
    }
    private func device(_ field: Field) throws(ServerFrameError) -> DeviceID {

        guard let device = DeviceID(try string(field)) else { throw wrong(field) }
        return device
    }
}
