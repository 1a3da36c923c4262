internal import NIOCore
package import RoostModel

/// Finds the messages of an earlier import that an export refers to but does not contain: the originals of the export's
/// replies, and the messages that the export shows as deleted.
package struct References {
    struct Stored {
        var seq: UInt64
        var isDeleted: Bool
        /// The seq of the thread's root, if the message is a reply in a thread.
        var root: UInt64?
        /// Whether the message stands for the title of a topic in a Telegram forum.
        var isTitle: Bool
    }

    /// No wanted message is older than this time, in microseconds since 1970.
    package let start: Int64
    /// The messages that have not been found yet: the export's number for each, by the message's id in Roost.
    private var wanted: [MessageID: Int64] = [:]
    /// The messages that have been found, by the export's number for each.
    private(set) var found: [Int64: Stored] = [:]

    package init(of chat: Chat, in history: History) {
        for number in chat.deleted.union(chat.missingOriginals.values) where chat.isStable(number) {
            wanted[MessageID(history.messageID(key: "\(number)"))] = number
        }
        // Slack's number for a message is its time.
        start = history.product == .slack ? wanted.values.min() ?? 0 : 0
    }

    package var isComplete: Bool { wanted.isEmpty }

    package mutating func add(_ stored: Message) {
        guard let number = wanted.removeValue(forKey: stored.id) else { return }
        let hasSign = stored.content.readableBytesView.dropFirst().starts(with: TelegramExport.topicSign.utf8)
        found[number] = Stored(
            seq: stored.seq, isDeleted: stored.state?.isDeleted == true, root: stored.details?.thread?.root,
            isTitle: hasSign)
    }
}
