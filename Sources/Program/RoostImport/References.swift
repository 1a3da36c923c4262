internal import NIOCore
package import RoostModel

/// Finds the messages of an earlier import that an export refers to but does not contain: the originals of the export's
/// replies, and the messages that the export shows as deleted.
///
/// Such a message is found only by its id, and only where every export gives it the same one: in Slack, and in
/// Telegram's supergroups and channels. A reply without a link is better than one with the wrong original.
package struct References {
    struct Stored {
        var seq: UInt64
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

    /// The stored messages that can still be read, although the export shows them as deleted.
    package private(set) var deleted: [Message] = []
    /// The piece that may follow the last message, if that is to be deleted. A long message is stored in pieces.
    private var nextPiece: (number: Int64, index: Int)?
    private let deletedNumbers: Set<Int64>
    private let history: History

    package init(of chat: Chat, in history: History) {
        self.history = history
        deletedNumbers = chat.deleted
        for number in chat.deleted.union(chat.missingOriginals.values) where chat.isStable(number) {
            wanted[MessageID(history.messageID(key: "\(number)"))] = number
        }
        // Slack's number for a message is its time.
        start = history.product == .slack ? wanted.values.min() ?? 0 : 0
    }

    package var isComplete: Bool { wanted.isEmpty && nextPiece == nil }

    package mutating func add(_ stored: Message) {
        if let (number, index) = exchange(&nextPiece, with: nil),
            stored.id.uuid == history.messageID(key: Draft.key(ofPiece: index, of: "\(number)"))
        {
            return delete(stored, number: number, piece: index)
        }
        guard let number = wanted.removeValue(forKey: stored.id) else { return }
        if deletedNumbers.contains(number) { delete(stored, number: number, piece: 0) }
        let hasSign = stored.content.readableBytesView.dropFirst().starts(with: TelegramExport.topicSign.utf8)
        found[number] = Stored(seq: stored.seq, root: stored.details?.thread?.root, isTitle: hasSign)
    }

    private mutating func delete(_ stored: Message, number: Int64, piece: Int) {
        if stored.state?.isDeleted != true { deleted.append(stored) }
        nextPiece = (number, piece + 1)
    }
}
