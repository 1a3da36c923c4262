public import Foundation
public import RoostModel

/// A message that the cluster will send for the user, or has failed to send.
public struct ScheduledMessage: Identifiable, Equatable, Sendable {
    /// The message keeps this id when it is sent.
    public let id: MessageID
    public let conversation: ConversationID
    public let at: Date
    /// Why the message was not sent, or nil while it is waiting.
    public let error: RoostError?
    /// The fields of the `send` frame that the cluster will send. All are kept, so that rescheduling also preserves
    /// fields that this library does not know.
    public let fields: [String: JSONValue]

    public var type: String { fields["type"]?.stringValue ?? "text" }
    public var content: JSONValue { fields["content"] ?? .null }
    /// The content if that is a string, and otherwise an empty string.
    public var text: String { content.stringValue ?? "" }
    public var meta: JSONValue? { fields["meta"] }
    /// The seq of the thread's root, if the message is a reply in a thread.
    public var thread: UInt64? { field("thread") }
    public var attachments: [Attachment] { field("attachments") ?? [] }

    private func field<Value: Decodable>(_ name: String) -> Value? {
        fields[name].flatMap { try? JSONDecoder().decode(Value.self, from: JSONEncoder().encode($0)) }
    }

    /// Returns a copy with these values, where nil keeps a value. As in an edit, the link preview is removed if the new
    /// content lacks its link.
    func changed(at time: Date?, content: JSONValue?, mentions: [UserID]?) -> ScheduledMessage {
        var next = fields
        if let content {
            next["content"] = content
            let link = WebLink(fields["preview"]?["url"]?.stringValue ?? "")
            if link?.appears(in: (content["text"] ?? content).stringValue ?? "") != true { next["preview"] = nil }
        }
        if let mentions {
            next["mentions"] = .array(mentions.map { JSONValue.string($0 == .everybody ? "all" : $0.description) })
        }
        return ScheduledMessage(id: id, conversation: conversation, at: time ?? at, error: nil, fields: next)
    }
}

extension ScheduledMessage: Decodable {
    private enum Keys: String, CodingKey { case id, conversation = "conversation_id", at, error, message }

    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        id = try values.decode(MessageID.self, forKey: .id)
        conversation = try values.decode(ConversationID.self, forKey: .conversation)
        at = try Date(timeIntervalSince1970: values.decode(Double.self, forKey: .at))
        let refusal = try values.decodeIfPresent(PendingRecord.Refusal.self, forKey: .error)
        error = refusal.map { RoostError(.init(rawValue: $0.code), $0.detail) }
        fields = try values.decode([String: JSONValue].self, forKey: .message)
    }
}

/// The user's scheduled messages in all conversations, earliest first.
public struct ScheduledList: Equatable, Sendable, Decodable {
    public let messages: [ScheduledMessage]
    /// Whether some messages are missing because the server could not read them just now.
    @OrEmpty public var isIncomplete: Bool

    private enum CodingKeys: String, CodingKey { case messages = "scheduled", isIncomplete = "incomplete" }
}

/// How many scheduled messages the user has in a conversation. Load the messages again when this summary changes.
public struct ScheduledSummary: Equatable, Sendable, Codable {
    public let waiting: Int
    public let failed: Int
    /// When these scheduled messages last changed, in UNIX seconds.
    public let changedAt: Double

    private enum CodingKeys: String, CodingKey { case waiting, failed, changedAt = "changed_at" }
}

extension ChatMessage {
    /// Whether the message can count as unread. The user's own message cannot, unless it is a reminder: a scheduled
    /// message in the conversation with oneself.
    func canBeUnread(inSelfChat: Bool) -> Bool { !isDeleted && (!isMine || isScheduled && inSelfChat && thread == nil) }
}
