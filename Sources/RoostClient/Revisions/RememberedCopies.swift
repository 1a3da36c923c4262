internal import RoostModel

/// The last copies of messages that the session has brought. An answer that is older than they are may arrive after them.
struct RememberedCopies: Sendable {
    private typealias Copies = [MessagePlace: MessageRecord]

    private static let generationSize: Int = 1_024

    /// When `young` is full, it replaces `old`. No message is in both.
    private var young: Copies = [:]
    private var old: Copies = [:]

    subscript(place: MessagePlace) -> MessageRecord? { young[place] ?? old[place] }

    /// Takes the place of the copy that is remembered, so the caller must have compared their revisions.
    mutating func remember(_ copy: MessageRecord) {
        old[copy.place] = nil
        young[copy.place] = copy
        if young.count >= Self.generationSize { old = exchange(&young, with: [:]) }
    }

    /// The oldest message is first.
    func messages(after seq: UInt64, in id: ConversationID) -> [MessageRecord] {
        [young, old].flatMap { $0.filter { $0.key.conversation == id && $0.key.seq > seq }.values }
            .sorted { $0.seq < $1.seq }
    }

    mutating func forget(_ seqs: ClosedRange<UInt64>, in id: ConversationID) {
        replaceAll { $0.conversation == id && seqs.contains($0.seq) ? nil : $0 }
    }

    mutating func expire(at now: Double) { replaceAll { $0.erased(at: now) } }

    private mutating func replaceAll(_ change: (MessageRecord) -> MessageRecord?) {
        (young, old) = (young.compactMapValues(change), old.compactMapValues(change))
    }
}
