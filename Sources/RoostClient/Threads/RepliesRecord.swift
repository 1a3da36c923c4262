internal import RoostModel

/// A root's `replies`. A node gives the numbers, and `added` lists the replies that have arrived since.
struct RepliesRecord: Codable, Equatable, Sendable {
    struct Added: Codable, Equatable, Sendable {
        var seq: UInt64
        var sender: UserID
        var sentAt: Double
    }

    /// The most replies that are remembered one by one. Earlier ones are moved into the numbers.
    private static let maxAdded: Int = 32

    var count: UInt64 = 0
    var lastSeq: UInt64 = 0
    var lastAt: Double = 0
    var users: [UserID] = []
    var added: [Added]?
    /// A reply is gone, so only a node knows the numbers.
    var isUnsure: Bool?

    private enum CodingKeys: String, CodingKey {
        case count, lastSeq = "last_seq", lastAt = "last_at", users = "user_ids", added, isUnsure = "unsure"
    }

    /// The numbers with all added replies in them, or nil if there are no replies.
    var total: RepliesRecord? {
        var all: RepliesRecord = self
        for reply in added ?? [] { all.include(reply) }
        return all.count > 0 ? all : nil
    }

    var summary: ThreadSummary {
        ThreadSummary(
            count: count, lastSeq: lastSeq, lastAt: Int64(exactly: (lastAt * 1e6).rounded()) ?? 0, users: users)
    }

    /// Takes in a change that `ChangeRecord.init(ofRoot:)` has made. The same one twice does no harm.
    mutating func apply(_ change: ChangeRecord, reply seq: UInt64) {
        guard change.kind == "reply", let sender = change.sender else {
            added?.removeAll { $0.seq == seq }
            isUnsure = true
            return
        }
        guard seq > lastSeq, added?.contains(where: { $0.seq == seq }) != true else { return }
        let reply: Added = Added(seq: seq, sender: sender, sentAt: change.sentAt ?? 0)
        let all: [Added] = ((added ?? []) + [reply]).sorted { $0.seq < $1.seq }
        for oldest in all.dropLast(Self.maxAdded) { include(oldest) }
        added = all.suffix(Self.maxAdded)
    }

    private mutating func include(_ reply: Added) {
        (count, lastSeq, lastAt) = (count &+ 1, reply.seq, reply.sentAt)
        users = Array(([reply.sender] + users.filter { $0 != reply.sender }).prefix(ThreadSummary.maxUsers))
    }
}

extension ChangeRecord {
    /// What a reply does to its root: a change of the kind `reply`, or `unreply` if the reply is deleted.
    init?(ofRoot message: MessageRecord) {
        guard let root = message.thread else { return nil }
        self.init(
            conversation: message.conversation, kind: message.isDeleted ? "unreply" : "reply", target: root,
            sentAt: message.sentAt, sender: message.sender, reply: message.seq)
    }

    /// What the deletion of a reply does to its root.
    init?(ofRoot change: ChangeRecord) {
        guard let root = change.thread, change.kind == "delete" else { return nil }
        self.init(conversation: change.conversation, kind: "unreply", target: root, reply: change.target)
    }
}

extension MessageRecord {
    /// Its sender, and those of its latest replies.
    var people: [UserID] { [sender] + (replies?.total?.users ?? []) }

    /// Whether it heads its thread, if only as a placeholder. An expired root does, and one that the user has hidden
    /// does not.
    var isShownAsRoot: Bool { hidden != true || expired == true }
}
