internal import NIOCore
internal import RoostClient
internal import RoostModel
internal import RoostProtocol

/// One connection's pending changes, one per message at a time. They are resent under the same id after a refusal or a
/// reconnect. No I/O.
struct BenchChanges {
    struct Place: Hashable, Sendable {
        var conversation: ConversationID
        var seq: UInt64

        init(conversation: ConversationID, seq: UInt64) {
            self.conversation = conversation
            self.seq = seq
        }
    }

    private struct Open {
        /// In the order of asking.
        var number: Int
        var change: ClientChange
        var isInFlight = false
    }

    private static let maxInFlight = 64

    private var open: [MessageID: Open] = [:]
    private var waiting: [MessageID] = []
    private var inFlight = 0
    private var asked = 0
    private var holdUntil: UInt64 = 0
    /// What was accepted last: texts, and this user's reactions.
    private(set) var texts: [Place: ClientChange.Kind] = [:]
    private(set) var reactions: [Place: [String]] = [:]

    var openCount: Int { open.count }

    mutating func ask(_ kind: ClientChange.Kind, of place: Place) {
        let id = ClientIDs.message()
        let change = ClientChange(id: id, conversation: place.conversation, target: place.seq, kind: kind)
        asked += 1
        open[id] = Open(number: asked, change: change)
        waiting.append(id)
    }

    /// What is to be written now.
    mutating func next(now: UInt64, into frames: inout [ByteBuffer]) {
        guard now >= holdUntil, inFlight < Self.maxInFlight, !waiting.isEmpty else { return }
        let some = Array(waiting.prefix(Self.maxInFlight - inFlight))
        waiting.removeFirst(some.count)
        for id in some {
            guard let change = open[id]?.change else { continue }
            open[id]?.isInFlight = true
            inFlight += 1
            frames.append(change.text)
        }
    }

    /// Nil if the answer is to something else, or came before.
    mutating func accepted(_ id: MessageID) -> ClientChange? {
        guard let change = remove(id) else { return nil }
        let place = Place(conversation: change.conversation, seq: change.target)
        switch change.kind {
        case .edit, .delete: texts[place] = change.kind
        case .react(let emoji): reactions[place] = emoji
        default: break
        }
        return change
    }

    /// Nil if the error is about something else.
    mutating func refused(_ error: ServerError, now: UInt64) -> ClientChange? {
        guard let id = error.id, let item = open[id] else { return nil }
        guard error.retryable else { return remove(id) }
        holdUntil = max(holdUntil, now + UInt64(error.retryAfterMilliseconds ?? 100) * 1_000_000)
        if item.isInFlight {
            open[id]?.isInFlight = false
            inFlight -= 1
            waiting.append(id)
        }
        return item.change
    }

    private mutating func remove(_ id: MessageID) -> ClientChange? {
        guard let item = open.removeValue(forKey: id) else { return nil }
        if item.isInFlight { inFlight -= 1 } else { waiting.removeAll { $0 == id } }
        return item.change
    }

    mutating func disconnected() {
        waiting = open.sorted { $0.value.number < $1.value.number }.map(\.key)
        for id in waiting { open[id]?.isInFlight = false }
        inFlight = 0
    }
}
