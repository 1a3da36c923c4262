internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// How far the user has read, on its way to the server: gathered for a moment, and kept while there is no connection.
struct ReadMarks: Sendable {
    private let delay: UInt64
    private let maxConversations: Int
    private var waiting: [ConversationID: UInt64] = [:]
    /// How far the user has read, where the mark had to stay behind.
    private var seen: [ConversationID: UInt64] = [:]
    private(set) var due: UInt64?

    init(_ options: SessionOptions) {
        delay = options.ackDelay
        maxConversations = options.maxConversations
    }

    /// The mark stays before an `answer` that is still being written, whose end must still count as news.
    mutating func read(_ conversation: ConversationID, _ wanted: UInt64, before answer: UInt64?, now: UInt64) {
        var seq = max(wanted, seen.removeValue(forKey: conversation) ?? 0)
        if let answer, answer <= seq {
            if seen.count < maxConversations { seen[conversation] = seq }
            guard answer > 1 else { return }
            seq = answer - 1
        }
        let before = waiting[conversation]
        guard before != nil || waiting.count < maxConversations else { return }
        waiting[conversation] = max(before ?? 0, seq)
        due = due ?? now + delay
    }

    mutating func flush(into actions: inout [ConnectionMachine.Action]) {
        for (conversation, seq) in waiting.sorted(by: { $0.key < $1.key }) {
            actions.append(.write(ClientRead(conversation, seq: seq).text))
        }
        waiting = [:]
        due = nil
    }
}
