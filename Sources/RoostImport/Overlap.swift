package import Foundation
package import RoostModel

/// What a chat of the export has in common with a conversation that was imported before.
package struct Overlap {
    package typealias Stored = (id: MessageID, seq: UInt64, sender: UserID, sentAt: Int64, content: Data, attached: Int)

    /// For WhatsApp, whose chats have no id.
    package enum Verdict: Comparable { case other, doubtful, same }

    /// Messages that both have.
    package private(set) var known = 0
    /// Attachments of those that only the export has.
    package private(set) var lateFiles = 0
    /// The accounts that have those messages, by index in `History.people`.
    package private(set) var senders: [Int: UserID] = [:]
    private let history: History
    private let chat: Chat
    private let indexes: [MessageID?: Int32]
    /// Those that are also equal word for word, and a few of their texts.
    private var equal = (count: 0, senders: Set<Int32>(), texts: Set<Data>())
    private var shifted = 0
    /// Stored messages that the export lacks although it covers their time, and those that it has under another name.
    private var missing = 0
    private var renamed = 0
    /// Whether the export has all that is stored. Nil before the first.
    private var hasAll: Bool?

    /// Copy it to compare the chat with several conversations.
    package init(of chat: Chat, in history: History) throws {
        var indexes = [MessageID?: Int32](minimumCapacity: chat.count)
        for (index, entry) in chat.entries.enumerated() {
            indexes[MessageID(String(decoding: try history.spool.bytes(at: entry.offset, count: 36), as: UTF8.self))] =
                Int32(index)
        }
        (self.history, self.chat, self.indexes) = (history, chat, indexes)
    }

    package mutating func add(_ stored: Stored) throws {
        hasAll = (hasAll ?? (stored.seq == 1)) && indexes[stored.id] != nil
        guard let index = indexes[stored.id] else {
            guard history.product == .whatsapp, chat.times?.contains(stored.sentAt / 1_000_000 * 1_000_000) == true
            else { return }
            missing += 1
            let twins = chat.entries[chat.firstIndex(from: stored.sentAt - 999_999)...].prefix(20)
            if try twins.contains(where: {
                try $0.time <= stored.sentAt && history.spooled($0)[1].elementsEqual(stored.content)
            }) {
                renamed += 1
            }
            return
        }
        let entry = chat.entries[Int(index)]
        let lines = try history.spooled(entry)
        known += 1
        senders[Int(entry.sender)] = stored.sender
        lateFiles += max(0, lines.count - 4 - stored.attached)
        if abs(entry.time - stored.sentAt) > 600_000_000 { shifted += 1 }
        guard lines[1].elementsEqual(stored.content) else { return }
        equal.count += 1
        equal.senders.insert(entry.sender)
        if equal.texts.count < 10 { equal.texts.insert(stored.content) }
    }

    /// The earlier import had another time zone.
    package var isShifted: Bool { 2 * shifted > known }

    /// One person may send the same to two chats at once, and two may greet each other in both.
    /// - Parameters: those of the stored conversation.
    package func verdict(name: String, members: Int) -> Verdict {
        guard isShifted || known >= 3 * missing else {
            let alike = equal.count + renamed
            return equal.count > 0 && alike >= 5 && 4 * alike >= 3 * (known + missing) ? .doubtful : .other
        }
        guard equal.senders.count >= 2 || equal.count >= 5 else { return .other }
        let isConversation = equal.texts.count >= (equal.senders.count >= 2 ? 3 : 10)
        let hasSamePeople = equal.senders.count == members && members == chat.members.count
        return isConversation || hasSamePeople || name == chat.name || hasAll == true || known == chat.count
            ? .same : .doubtful
    }
}

extension Chat {
    fileprivate func firstIndex(from time: Int64) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].time < time { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
