internal import RoostChat
package import RoostCore
internal import RoostModel
import RoostProtocol

/// How many traces may begin at a node. Clients choose what is traced, and must not be able to flood the log.
package struct TraceBudget: Sendable {
    private static let nodeLimit = RateLimit(perSecond: 20, atOnce: 100)
    private var node = TokenBucket()
    private var users = BucketTable<UserID>(RateLimit(perSecond: 1, atOnce: 10), capacity: 1_024)

    package init() {}

    package mutating func admits(_ user: UserID, now: UInt64) -> Bool {
        guard users.wait(user, now: now) == nil, node.take(Self.nodeLimit, now: now) == nil else { return false }
        users.charge(user, 1, now: now)
        return true
    }
}

/// The messages that are being traced, at whichever node they came in.
struct TraceTable: Sendable {
    private struct Key: Hashable {
        var sender: UserID
        var id: MessageID
    }

    private static let capacity = 16_384
    /// For each step. A client can repeat an id as often as it likes, and large groups are served in many parts.
    private static let maxLines = 2

    var budget = TraceBudget()
    private var traces: [Key: (parent: TraceParent, lines: [String: Int])] = [:]

    var isEmpty: Bool { traces.isEmpty }

    func contains(_ message: TracedMessage) -> Bool { traces[Key(sender: message.sender, id: message.id)] != nil }

    /// False if the message is traced already, or the table is full.
    mutating func insert(_ message: TracedMessage) -> Bool {
        guard traces.count < Self.capacity, !contains(message) else { return false }
        traces[Key(sender: message.sender, id: message.id)] = (message.parent, [:])
        return true
    }

    mutating func remove(_ message: TracedMessage) { traces[Key(sender: message.sender, id: message.id)] = nil }

    /// Nil if no line is to be logged about this message.
    mutating func takeLine(_ step: String, _ id: MessageID, from sender: UserID) -> TraceParent? {
        let key = Key(sender: sender, id: id)
        guard let (parent, lines) = traces[key], lines[step, default: 0] < Self.maxLines else { return nil }
        traces[key]?.lines[step, default: 0] += 1
        return parent
    }
}
