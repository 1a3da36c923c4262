internal import RoostModel

/// The last seq that a session has of each conversation, for the `read_seq` of its messages.
struct KnownSeqs: Sendable {
    /// The most entries of each table. When one is full, it starts again, and its seqs count as unknown.
    private let capacity: Int
    private var seqs: [ConversationID: UInt64] = [:]
    /// The conversations behind the usernames and ids that messages were sent to.
    private var aliases: [String: ConversationID] = [:]

    init(capacity: Int) { self.capacity = capacity }

    subscript(target: String) -> UInt64? { (aliases[target] ?? ConversationID(target)).flatMap { seqs[$0] } }

    mutating func note(_ seq: UInt64, in conversation: ConversationID, alias: String? = nil) {
        if max(seqs.count, aliases.count) > capacity { (seqs, aliases) = ([:], [:]) }
        seqs[conversation] = max(seq, seqs[conversation] ?? 0)
        if let alias { aliases[alias] = conversation }
    }
}
