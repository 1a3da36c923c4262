internal import Foundation
internal import RoostModel

/// An operation of the user, such as a message, an edit or a reaction, in the JSON form of its frame.
struct OperationRecord: Codable, Equatable, Sendable {
    var op: String
    var id = ClientIDs.message()
    var conversation: ConversationID
    /// The seq of the message that the operation changes.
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
    /// The thread that a message replies in, and whether it is also shown outside that thread.
    var thread: UInt64?, alsoInMain: Bool?
    var poll: PollRecord?
    var options: [Int]?
    var question: String?
    var preview: LinkPreview?
    /// Whether an edit sets the link preview. If so, a `preview` of nil removes it.
    var setsPreview: Bool?
    var button: String?, revision: UInt64?
    /// The last seq that the device had when the user wrote the message. Sending marks only the messages up to there as
    /// read.
    var readSeq: UInt64?

    private enum CodingKeys: String, CodingKey {
        case op, id, conversation = "conversation_id", seq, type, content, replyTo = "reply_to", mentions
        case attachments, meta, ttl, ttlIsMax = "ttl_is_max", silent, forwarded, streaming, done, interrupted, emoji,
            pinned
        case thread, alsoInMain = "also_in_main", poll, options, question, preview, setsPreview, button, revision
        case readSeq = "read_seq"
    }

    var isSend: Bool { op == "send" }

    /// Returns the message with `timer`, the lifetime that its conversation gives messages at the time of writing,
    /// unless the message has a `ttl` of its own. If the conversation has a shorter lifetime by the time the message
    /// arrives, the node applies that.
    func written(under timer: UInt32?) -> OperationRecord {
        guard ttl == nil, timer != nil else { return self }
        var operation = self
        operation.ttl = timer
        operation.ttlIsMax = true
        return operation
    }

    /// Returns the message that this operation sends.
    /// - Parameter lifetime: the seconds until the message expires, as the node has decided. If it is nil, the
    ///   message's own `ttl` counts.
    func message(of sender: UserID, seq: UInt64, sentAt: Double, lifetime: UInt32?) -> MessageRecord {
        MessageRecord(
            id: id, conversation: conversation, seq: seq, sender: sender, sentAt: sentAt, type: type ?? "text",
            content: content, replyTo: replyTo ?? thread, mentions: mentions, attachments: attachments, meta: meta,
            expiresAt: (lifetime ?? ttl).flatMap { $0 > 0 ? sentAt + Double($0) : nil }, forwarded: forwarded,
            streaming: streaming, thread: thread, alsoInMain: alsoInMain, poll: poll, preview: preview, revision: 0)
    }
}

/// An operation that no node has accepted or refused yet, or a message that was refused.
struct PendingRecord: Codable, Equatable, Sendable {
    struct Refusal: Codable, Equatable {
        var code: String
        var detail: String
    }

    var operation: OperationRecord
    /// The operation's position in the order in which the user acted. Ids cannot serve for that, because they do not
    /// rise if the clock is set back.
    var place: Int
    var madeAt: Double
    /// The message's files that are not uploaded yet.
    var uploads: [OutgoingFile] = []
    var refusal: Refusal?
    /// The id of the message that the operation changes or replies to, while that message has no seq.
    var target: MessageID?
    /// Whether this is a message that no node can have received, which may therefore be rewritten or dropped.
    var isUnsent: Bool?
}

/// A file to send. It is kept on the device until it is uploaded.
public struct OutgoingFile: Codable, Equatable, Sendable {
    let data: Data
    public let name: String
    /// A media type such as `image/png`.
    public let type: String
    /// Optional details of an image, a sound or a video. They mean the same as the parameters of `RoostClient.upload`.
    public var width: UInt32?, height: UInt32?, preview: String?, duration: Double?, waveform: [UInt32]?

    public init(_ bytes: some Sequence<UInt8>, name: String, type: String = "application/octet-stream") {
        data = Data(bytes)
        self.name = name
        self.type = type
    }
}
