internal import Foundation
internal import RoostModel

/// A `changed` frame, or what an operation of the user does to its message.
struct ChangeRecord: Decodable, Equatable, Sendable {
    struct Choice: Decodable, Equatable {
        var user: UserID
        var emoji: [String]?
        var options: [Int]?
        private enum CodingKeys: String, CodingKey { case user = "user_id", emoji, options }
    }

    /// Reactions are counted in an object, and votes in an array.
    struct Counts: Decodable, Equatable {
        var ofEmoji: [String: Int]?
        var ofOptions: [UInt32]?

        init(from decoder: any Decoder) throws {
            ofOptions = try? [UInt32](from: decoder)
            if ofOptions == nil { ofEmoji = try [String: Int](from: decoder) }
        }
    }

    var conversation: ConversationID
    var kind: String
    /// Nil until it is accepted.
    var seq: UInt64?
    var target: UInt64?
    var sentAt: Double?
    var sender: UserID?
    var whom: String?
    var expired: Bool?
    var type: String?
    var content: JSONValue?
    var mentions: [String]?
    var done: Bool?
    var interrupted: Bool?
    var pinned: Bool?
    var emoji: [String]?
    var counts: Counts?
    var users: [Choice]?
    var added: [UserID]?
    var removed: [UserID]?
    var roles: [String: String]?
    var name: String?
    var avatar: String?
    var ttl: UInt32?
    var visibility: String?
    var history: String?
    var slowSeconds: UInt32?
    var thread: UInt64?
    var alsoInMain: Bool?
    /// The reply that the target has gained or lost. No frame has this: see `init(ofRoot:)`.
    var reply: UInt64?
    var options: [Int]?
    var closed: Bool?
    var preview: LinkPreview?

    private enum CodingKeys: String, CodingKey {
        case conversation = "conversation_id", sentAt = "sent_at", whom = "for", slowSeconds = "slow_seconds"
        case kind, seq, target, type, content, mentions, done, interrupted, pinned, emoji, counts, users
        case added, removed, roles, name, avatar, ttl, visibility, history, expired, sender = "sender_id"
        case thread, alsoInMain = "also_in_main", options, closed, preview
    }
}

/// The frame of something that the user does.
struct OperationRecord: Codable, Equatable, Sendable {
    var op: String
    var id = ClientIDs.message()
    var conversation: ConversationID
    /// Of the message to change.
    var seq: UInt64?
    var type: String?
    var content: JSONValue?
    var replyTo: UInt64?
    var mentions: [String]?
    var attachments: [Attachment]?
    var meta: JSONValue?
    var ttl: UInt32?
    var ttlIsMax: Bool?
    var silent: Bool?
    var forwarded: Bool?
    var streaming: Bool?
    var done: Bool?
    var interrupted: Bool?
    var emoji: [String]?
    var pinned: Bool?
    /// In a change these two describe its target, and the session does not send them.
    var thread: UInt64?, alsoInMain: Bool?
    var poll: PollRecord?
    var options: [Int]?
    var question: String?
    var preview: LinkPreview?

    private enum CodingKeys: String, CodingKey {
        case op, id, conversation = "conversation_id", seq, type, content, replyTo = "reply_to", mentions
        case attachments, meta, ttl, ttlIsMax = "ttl_is_max", silent, forwarded, streaming, done, interrupted, emoji,
            pinned
        case thread, alsoInMain = "also_in_main", poll, options, question, preview
    }

    var isSend: Bool { op == "send" }

    /// The message with the timer that its conversation has as it is written, unless it has a `ttl` of its own. A node
    /// applies a shorter timer if the conversation has got one by then.
    func written(under timer: UInt32?) -> OperationRecord {
        guard ttl == nil, timer != nil else { return self }
        var operation: OperationRecord = self
        (operation.ttl, operation.ttlIsMax) = (timer, true)
        return operation
    }

    /// - Parameter lifetime: in seconds, as the node has decided it. Without it, the message's own `ttl` counts.
    func message(of sender: UserID, seq: UInt64, sentAt: Double, lifetime: UInt32?) -> MessageRecord {
        MessageRecord(
            id: id, conversation: conversation, seq: seq, sender: sender, sentAt: sentAt, type: type ?? "text",
            content: content, replyTo: replyTo ?? thread, mentions: mentions, attachments: attachments, meta: meta,
            expiresAt: (lifetime ?? ttl).flatMap { $0 > 0 ? sentAt + Double($0) : nil }, forwarded: forwarded,
            streaming: streaming, thread: thread, alsoInMain: alsoInMain, poll: poll, preview: preview)
    }

    func change(seq own: UInt64?, sentAt: Double) -> ChangeRecord {
        ChangeRecord(
            conversation: conversation, kind: op, seq: own, target: seq, sentAt: sentAt, type: type, content: content,
            mentions: mentions, done: done, interrupted: interrupted, pinned: pinned, emoji: emoji,
            thread: thread, alsoInMain: alsoInMain, options: options)
    }
}

/// An operation without an answer, or a message that was refused.
struct PendingRecord: Codable, Equatable, Sendable {
    struct Refusal: Codable, Equatable {
        var code: String
        var detail: String
    }

    var operation: OperationRecord
    /// Rises with each operation: ids do not, if the clock is set back.
    var place: Int
    var madeAt: Double
    /// Those that are not uploaded yet.
    var uploads: [OutgoingFile] = []
    var refusal: Refusal?
    /// The message that it changes or answers, while that has no seq.
    var target: MessageID?
    /// True for a message that no node can have, which may therefore be rewritten or dropped.
    var isUnsent: Bool?
}

/// A file to send. It is kept on the device until it is uploaded.
public struct OutgoingFile: Codable, Equatable, Sendable {
    let data: Data
    public let name: String
    /// A media type such as `image/png`.
    public let type: String
    /// These are as for `RoostClient.upload`.
    public var width: UInt32?, height: UInt32?, preview: String?, duration: Double?, waveform: [UInt32]?

    public init(_ bytes: some Sequence<UInt8>, name: String, type: String = "application/octet-stream") {
        (data, self.name, self.type) = (Data(bytes), name, type)
    }
}
