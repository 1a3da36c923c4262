internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// The message or change with the greatest `sent_at` that nodes have reported to a device. The device names it when it
/// connects. A cluster that lacks it has gone back in time, and says so in its `welcome` frame.
package struct NewestSeen: Codable, Equatable, Sendable {
    var conversation: ConversationID
    var seq: UInt64
    /// In microseconds since 1970.
    var sentAt: Int64

    /// The value of the parameter `seen` in a session's URL.
    var query: String {
        var text = ByteBuffer(string: "\(conversation),\(seq),")
        text.writeJSON(secondsOf: sentAt)
        return String(buffer: text)
    }
}

extension NewestSeen {
    init?(_ message: MessageRecord) {
        guard let sentAt = Timestamps.microseconds(message.sentAt) else { return nil }
        self.init(conversation: message.conversation, seq: message.seq, sentAt: sentAt)
    }
}

extension NewestSeen? {
    /// Keeps the newer of the two. A record without a time, such as that of a hidden message, is ignored.
    mutating func advance(to other: NewestSeen?) {
        if let other, other.sentAt > self?.sentAt ?? 0 { self = other }
    }
}
