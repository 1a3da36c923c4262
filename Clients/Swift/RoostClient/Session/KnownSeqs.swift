internal import RoostModel

/// The highest seq that a session has seen in each conversation. A message carries that seq as its `read_seq`, so that
/// sending it marks no later message as read.
struct KnownSeqs: Sendable {
    /// The most entries in each of the two dictionaries. When either is full, both are emptied, and all seqs count as
    /// unknown.
    private let capacity: Int
    private var seqs: [ConversationID: UInt64] = [:]
    /// Maps the usernames and user ids that messages were addressed to onto their conversations.
    private var aliases: [String: ConversationID] = [:]

    init(capacity: Int) { self.capacity = capacity }

    subscript(target: String) -> UInt64? { (aliases[target] ?? ConversationID(target)).flatMap { seqs[$0] } }

    mutating func note(_ seq: UInt64, in conversation: ConversationID, alias: String? = nil) {
        if max(seqs.count, aliases.count) > capacity {
            seqs = [:]
            aliases = [:]
        }
        seqs[conversation] = max(seq, seqs[conversation] ?? 0)
        if let alias { aliases[alias] = conversation }
    }
}
