internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// How far the user has read, on its way to the server: gathered for a moment, and kept while there is no connection.
struct ReadMarks: Sendable {
    private struct Place: Hashable {
        var conversation: ConversationID
        var line: MessageLine
    }

    private let delay: UInt64
    private let maxConversations: Int
    private var waiting: [Place: UInt64] = [:]
    /// How far the user has read, where the mark had to stay behind.
    private var seen: [Place: UInt64] = [:]
    private(set) var due: UInt64?

    init(_ options: SessionOptions) {
        delay = options.ackDelay
        maxConversations = options.maxConversations
    }

    /// The mark stays before an `answer` that is still being written, whose end must still count as news.
    mutating func read(
        _ conversation: ConversationID, _ line: MessageLine, _ wanted: UInt64, before answer: UInt64?, now: UInt64
    ) {
        let place: Place = Place(conversation: conversation, line: line)
        var seq = max(wanted, seen.removeValue(forKey: place) ?? 0)
        if let answer, answer <= seq {
            if seen.count < maxConversations { seen[place] = seq }
            guard answer > 1 else { return }
            seq = answer - 1
        }
        let before = waiting[place]
        guard before != nil || waiting.count < maxConversations else { return }
        waiting[place] = max(before ?? 0, seq)
        due = due ?? now + delay
    }

    mutating func flush(into actions: inout [ConnectionMachine.Action]) {
        for place in waiting.keys.sorted(by: { ($0.conversation, $0.line) < ($1.conversation, $1.line) }) {
            actions.append(.write(place.line.read(place.conversation, upTo: waiting[place] ?? 0).text))
        }
        waiting = [:]
        due = nil
    }
}
