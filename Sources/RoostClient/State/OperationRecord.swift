internal import Foundation
internal import RoostModel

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
    /// In an edit, `preview` then counts even if it is nil.
    var setsPreview: Bool?
    var button: String?, revision: UInt64?
    /// The last seq that the device had when the message was written.
    var readSeq: UInt64?

    private enum CodingKeys: String, CodingKey {
        case op, id, conversation = "conversation_id", seq, type, content, replyTo = "reply_to", mentions
        case attachments, meta, ttl, ttlIsMax = "ttl_is_max", silent, forwarded, streaming, done, interrupted, emoji,
            pinned
        case thread, alsoInMain = "also_in_main", poll, options, question, preview, setsPreview, button, revision
        case readSeq = "read_seq"
    }

    var isSend: Bool { op == "send" }

    /// The message with the timer that its conversation has as it is written, unless it has a `ttl` of its own. A node
    /// applies a shorter timer if the conversation has got one by then.
    func written(under timer: UInt32?) -> OperationRecord {
        guard ttl == nil, timer != nil else { return self }
        var operation: OperationRecord = self
        operation.ttl = timer
        operation.ttlIsMax = true
        return operation
    }

    /// - Parameter lifetime: in seconds, as the node has decided it. Without it, the message's own `ttl` counts.
    func message(of sender: UserID, seq: UInt64, sentAt: Double, lifetime: UInt32?) -> MessageRecord {
        MessageRecord(
            id: id, conversation: conversation, seq: seq, sender: sender, sentAt: sentAt, type: type ?? "text",
            content: content, replyTo: replyTo ?? thread, mentions: mentions, attachments: attachments, meta: meta,
            expiresAt: (lifetime ?? ttl).flatMap { $0 > 0 ? sentAt + Double($0) : nil }, forwarded: forwarded,
            streaming: streaming, thread: thread, alsoInMain: alsoInMain, poll: poll, preview: preview, revision: 0)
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
        data = Data(bytes)
        self.name = name
        self.type = type
    }
}
