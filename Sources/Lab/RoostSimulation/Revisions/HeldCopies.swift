package import NIOCore
package import RoostModel
package import RoostProtocol

/// The conversations and messages that a minimal client holds. The client follows two rules: of two copies it keeps the
/// one with the higher revision, and it updates the unread counts itself for each *plain* message, which is a message
/// that is not a reply in a thread, a voice call's record or an agent's message.
package struct HeldCopies: Sendable {
    /// The part of a conversation that lists show.
    package struct Row: Sendable, Equatable {
        package var hasLeft: Bool = false
        package var unread: UInt64 = 0
        package var mentions: UInt64 = 0
        package var threadUnread: UInt64 = 0
        package var threadMentions: UInt64 = 0
        package var totalUnread: UInt64 = 0
        /// The seq of the last message, or 0.
        package var last: UInt64 = 0
    }

    private struct Conversation: Sendable {
        var row: Row?
        var revision: UInt64 = 0
        var lastSeq: UInt64 = 0
        var copies: [UInt64: MessageUpdate] = [:]
        /// The senders of the plain messages that have arrived, by seq.
        var plain: [UInt64: UserID] = [:]
    }

    private let user: UserID
    private var conversations: [ConversationID: Conversation] = [:]

    package init(of user: UserID) { self.user = user }

    package func row(of id: ConversationID) -> Row? {
        guard let conversation = conversations[id], var row = conversation.row else { return nil }
        for (seq, sender) in conversation.plain.sorted(by: { $0.key < $1.key })
        where seq > conversation.lastSeq && !row.hasLeft {
            row.last = seq
            if sender == user {
                row.totalUnread = row.totalUnread - row.unread
                row.unread = 0
                row.mentions = 0
            } else {
                row.totalUnread += 1
                row.unread += 1
            }
        }
        return row
    }

    package func copy(of seq: UInt64, in id: ConversationID) -> MessageUpdate? { conversations[id]?.copies[seq] }

    // MARK: What arrives

    /// Applies a frame that the session has received. Frames that concern neither messages nor conversations are
    /// ignored.
    package mutating func take(_ text: ByteBuffer) {
        switch (try? StateFrame(parsing: text), try? ServerFrame(parsing: text)) {
        case (.updated(_, let copy)?, _): keep(copy)
        case (.reload(let id, _)?, _): conversations[id]?.copies = [:]
        case (_, .message(_, let message)?) where message.change == nil:
            keep(.shown(message))
            if !message.isDeleted { add(message.seq, message.details, by: message.sender, to: message.conversation) }
        case (_, .conversation?): try? takeConversation(text)
        default: break
        }
    }

    /// Records a message that has arrived, or a message of this device that was accepted, if the message is plain.
    mutating func add(_ seq: UInt64, _ details: MessageDetails?, by sender: UserID, to id: ConversationID) {
        if details?.thread == nil, details?.call == nil, details?.agent == nil {
            conversations[id, default: Conversation()].plain[seq] = sender
        }
    }

    /// Keeps a message from a page of history, unless a copy with a higher revision is held.
    mutating func keep(loaded message: Message) {
        if case .updated(_, let copy)? = try? StateFrame(
            parsing: OutgoingFrame(.updated, n: 1, tail: MessageUpdate.shown(message).tail).text)
        {
            keep(copy)
        }
    }

    private mutating func keep(_ copy: MessageUpdate) {
        guard copy.revision >= self.copy(of: copy.seq, in: copy.conversation)?.revision ?? 0 else { return }
        conversations[copy.conversation, default: Conversation()].copies[copy.seq] = copy
    }

    private mutating func takeConversation(_ text: ByteBuffer) throws(FrameError) {
        let (body, hasLeft): (ByteBuffer, Bool) = try JSONObject.read(text) { json throws(FrameError) in
            try (json.required("conversation"), json.optional("left") ?? false)
        }
        try JSONObject.read(body) { json throws(FrameError) in
            func number(_ name: StaticString) throws(FrameError) -> UInt64 { try json.optional(name) ?? 0 }
            let id: ConversationID = try json.required("id")
            var conversation = conversations[id] ?? Conversation()
            guard try number("revision") >= conversation.revision else { return }
            var last: UInt64 = 0
            if let message: ByteBuffer = try json.optional("last_message"), String(buffer: message) != "null" {
                last = try JSONObject.read(message) { json throws(FrameError) in try json.required("seq") }
            }
            conversation.revision = try number("revision")
            conversation.lastSeq = try number("last_seq")
            conversation.row = try Row(
                hasLeft: hasLeft, unread: number("unread"), mentions: number("mentions"),
                threadUnread: number("thread_unread"), threadMentions: number("thread_mentions"),
                totalUnread: number("total_unread"), last: last)
            conversations[id] = conversation
        }
    }

    // MARK: Judging

    /// Describes where this client differs from a client that has just loaded everything. Messages that only one of the
    /// two holds are ignored.
    package func differences(from fresh: HeldCopies) -> [String] {
        fresh.conversations.sorted { $0.key < $1.key }.flatMap { id, loaded in
            let wrong: [String] = loaded.copies.sorted { $0.key < $1.key }.compactMap { seq, right in
                guard let held = copy(of: seq, in: id), held != right else { return nil }
                return "\(id): holds \(held), not \(right)"
            }
            guard row(of: id) != fresh.row(of: id) else { return wrong }
            return wrong + ["\(id): shows \(row(of: id) as Any), not \(fresh.row(of: id) as Any)"]
        }
    }
}

extension MessageUpdate {
    fileprivate var conversation: ConversationID {
        switch self {
        case .shown(let message): message.conversation
        case .hidden(let conversation, _, _): conversation
        }
    }

    fileprivate var revision: UInt64 {
        switch self {
        case .shown(let message): message.revision
        case .hidden(_, _, let revision): revision
        }
    }
}
