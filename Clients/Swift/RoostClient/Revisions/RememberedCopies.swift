internal import RoostModel

/// The latest copies of messages that have arrived over the WebSocket session. They are remembered because an HTTP
/// response with an older copy may arrive after them.
struct RememberedCopies: Sendable {
    private typealias Copies = [MessagePlace: MessageRecord]

    private static let generationSize: Int = 1_024

    /// The copies are kept in two generations. When `young` is full, it replaces `old`. No message is in both.
    private var young: Copies = [:]
    private var old: Copies = [:]

    subscript(place: MessagePlace) -> MessageRecord? { young[place] ?? old[place] }

    /// Replaces any remembered copy of the same message, so the caller must have compared their revisions.
    mutating func remember(_ copy: MessageRecord) {
        old[copy.place] = nil
        young[copy.place] = copy
        if young.count >= Self.generationSize { old = exchange(&young, with: [:]) }
    }

    /// Returns the conversation's remembered messages after `seq`, oldest first.
    func messages(after seq: UInt64, in id: ConversationID) -> [MessageRecord] {
        [young, old].flatMap { $0.filter { $0.key.conversation == id && $0.key.seq > seq }.values }
            .sorted { $0.seq < $1.seq }
    }

    mutating func forget(_ seqs: ClosedRange<UInt64>, in id: ConversationID) {
        replaceAll { $0.conversation == id && seqs.contains($0.seq) ? nil : $0 }
    }

    mutating func expire(at now: Double) { replaceAll { $0.erased(at: now) } }

    private mutating func replaceAll(_ change: (MessageRecord) -> MessageRecord?) {
        young = young.compactMapValues(change)
        old = old.compactMapValues(change)
    }
}
