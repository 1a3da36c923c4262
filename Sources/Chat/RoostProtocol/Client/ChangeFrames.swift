public import NIOCore
public import RoostModel

/// A change of a message that a client asks for.
public struct ClientChange: ClientOperation, Sendable, Equatable {
    public enum Kind: Sendable, Equatable {
        /// The content is a slice of the frame.
        case edit(type: String, content: ByteBuffer)
        case delete
        /// All of the user's reactions.
        case react([String])
        case pin(Bool)
        case extended(ExtensionChange)
    }
    /// Nil: the server makes one.
    package var id: MessageID?
    package var conversation: ConversationID
    /// The seq of the message.
    package var target: UInt64
    package var kind: Kind
    /// Of an edit: whom the message mentions from now on. Nil keeps its mentions.
    package var mentions: [UserID]?
    /// Of an edit: how it ends a streamed message. Nil is the same as `.done`.
    package var stream: StreamStage?
    /// In a vote, the poll's question as the user saw it. If it has been edited since, the vote is refused.
    package var question: String?
    /// How long ago the user chose this. A later choice on another of their devices overrides it.
    package var ageMilliseconds: UInt64?
    package var trace: TraceParent?
    package var edited = EditedExtensions()
    package init(id: MessageID?, conversation: ConversationID, target: UInt64, kind: Kind, mentions: [UserID]? = nil) {
        self.id = id
        self.conversation = conversation
        self.target = target
        self.kind = kind
        self.mentions = mentions
    }

    package var op: String {
        switch kind {
        case .edit: "edit"
        case .delete: "delete"
        case .react: "react"
        case .pin: "pin"
        case .extended(let change): change.json?.op ?? ""
        }
    }

    static var ops: [String] { ["edit", "delete", "react", "pin"] + JSONExtensions.changes.flatMap { $0.ops } }
    var frame: ClientFrame { .change(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        id = try json.optional("id")
        trace = json.trace
        conversation = try json.required("conversation_id")
        target = try json.seq("seq")
        switch input.op {
        case "edit":
            kind = try .edit(type: input.type(in: json), content: input.content(in: json))
            mentions = try input.mentions(in: json)
            edited = try EditedExtensions(in: json, userID: input.userID)
            stream = try StreamStage(json).flatMap { $0 == .open ? nil : $0 }
        case "delete": kind = .delete
        case "react": kind = .react(try UserReactions.emoji(in: json))
        case "pin": kind = .pin(try json.optional("pinned") ?? true)
        default: kind = .extended(try ExtensionChange(asked: json, op: input.op))
        }
        if input.op == "vote" { question = try json.optional("question") }
        ageMilliseconds = try json.optional("age_ms")
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", ifPresent: id)
        json.field("traceparent", ifPresent: trace?.description)
        json.field("conversation_id", conversation)
        json.field("seq", target)
        switch kind {
        case .edit(let type, let content):
            json.field("type", type)
            json.field("content", content)
            if let mentions { json.field(mentions: mentions) }
            edited.writeFields(to: &json)
            stream?.writeFields(to: &json)
        case .delete: break
        case .react(let emoji): json.field("emoji", emoji)
        case .pin(let isPinned): json.field("pinned", isPinned)
        case .extended(let change): change.json?.writeAskedFields(to: &json)
        }
        json.field("question", ifPresent: question)
        json.field("age_ms", ifPresent: ageMilliseconds)
    }

}

/// The part of a `changed` frame that depends on the kind.
extension MessageChange.Kind {
    func writeFields(of event: Message, to json: inout JSONText) {
        switch self {
        case .edit:
            json.field("kind", "edit")
            json.field("type", event.type)
            json.field("content", event.content)
            json.field(mentions: event.details?.mentions ?? [])
            event.details?.stream?.writeFields(to: &json)
        case .delete, .hide:
            json.field("kind", "delete")
            if self == .hide { json.field("for", "me") }
            if event.details?.ttl != nil { json.field("expired", true) }
        case .pin(let isPinned):
            json.field("kind", "pin")
            json.field("pinned", isPinned)
        case .reactions(let reactions):
            json.field("kind", "reactions")
            json.field("counts", reactions.counts)
            json.field("users", reactions.users)
        case .members(let members):
            json.field("kind", "members")
            members.writeFields(to: &json)
        case .conversation(let name, let avatar):
            json.field("kind", "conversation")
            if event.change?.update?.isReplaced == true { break }
            json.field("name", name)
            json.field("avatar", avatar)
        case .extended(let change):
            json.field("kind", change.kind)
            change.json?.writeFields(to: &json)
        }
    }

    init(_ json: JSONObject) throws(FrameError) {
        switch try json.required("kind") as String {
        case "edit": self = .edit
        case "delete": self = json["for"] == nil ? .delete : .hide
        case "pin": self = .pin(try json.required("pinned"))
        case "reactions":
            let counts = try json.required("counts", "an object of counts", \.counts)
            self = .reactions(ReactionChange(users: try json.required("users"), counts: counts))
        case "members": self = .members(try MembersChange(json))
        case "conversation": self = .conversation(name: json["name"]?.string, avatar: json["avatar"]?.string)
        case let kind: self = .extended(try ExtensionChange(received: json, kind: kind))
        }
    }
}

/// The fields that changes add to a message.
extension MessageState {
    func writeFields(to json: inout JSONText) {
        if let editedAt { json.field("edited_at", microseconds: editedAt) }
        if isDeleted { json.field("deleted", true) }
        if isPinned { json.field("pinned", true) }
        if !reactions.isEmpty { json.field("reactions", reactions) }
        if !ownReactions.isEmpty { json.field("my_reactions", ownReactions) }
    }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(
            editedAt: json.optional("edited_at", "a time", \.microseconds),
            isDeleted: json.optional("deleted") ?? false, isPinned: json.optional("pinned") ?? false,
            reactions: json.optional("reactions", "an object of counts", \.counts) ?? [],
            ownReactions: json.optional("my_reactions") ?? [])
    }
}
