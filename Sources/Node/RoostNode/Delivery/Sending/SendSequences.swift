import RoostChat
import RoostModel

/// What a session remembers of each conversation that it has written to recently: how its messages are numbered,
/// whether the recipient may be written to, and whether sending is *halted*. A halt refuses all messages after one that
/// the client must send again, so that none of them overtakes it.
struct SendSequences: Sendable {
    private struct Entry: Sendable {
        /// The number of the current series of messages. It rises when proposed messages are abandoned, so that the log
        /// refuses those that are still on their way.
        var run: UInt32
        var nextCounter: UInt64 = 1
        var halt: SendHalt?
        var isContactAllowed = false
    }

    /// When this many conversations are remembered, the idle conversations are forgotten before another is added. If
    /// none is idle, the send is `rate_limited`.
    static let maxConversations = 1_024
    /// The most conversations that are remembered, including those that are added only because they are halted.
    static let maxHalted = 16 * maxConversations

    var barriers = SendBarriers()
    private var entries: [ConversationID: Entry] = [:]
    /// The `run` with which a new entry begins. It is higher than the run of every forgotten entry.
    private var firstRun: UInt32 = 1

    var count: Int { entries.count }

    /// Changes a conversation's entry in place, and creates it if there is none. Changing it through the dictionary's
    /// optional subscript would allocate twice.
    private mutating func change<Value>(_ conversation: ConversationID, _ body: (inout Entry) -> Value) -> Value {
        body(&entries[conversation, default: Entry(run: firstRun)])
    }

    /// Makes room for a conversation by forgetting idle entries. Returns false if too many other conversations have
    /// messages in flight or are halted.
    mutating func makeRoom(for conversation: ConversationID, beside pending: PendingSends, now: UInt64) -> Bool {
        guard entries.count >= Self.maxConversations, entries[conversation] == nil else { return true }
        let busy = Set(pending.all.lazy.filter { $0.counter != nil }.map(\.conversation))
        for (other, entry) in entries where !busy.contains(other) {
            guard entry.halt?.isOver(now: now, isBehind: barriers.blocks(other)) ?? true else { continue }
            firstRun = max(firstRun, entry.run + 1)
            entries[other] = nil
        }
        return entries.count < Self.maxConversations
    }

    // MARK: Numbering

    /// Returns the next message's number, by which the log keeps the session's messages in order.
    /// - Parameter base: the counter of the oldest message that has no result yet, if there is one.
    mutating func takeOrder(in conversation: ConversationID, session: SessionID, base: UInt64?) -> SendOrder {
        change(conversation) { entry in
            let counter = entry.nextCounter
            entry.nextCounter += 1
            return SendOrder(session: session, run: entry.run, counter: counter, base: base ?? counter)
        }
    }

    func run(of conversation: ConversationID) -> UInt32? { entries[conversation]?.run }

    mutating func beginRun(in conversation: ConversationID) { change(conversation) { $0.run += 1 } }

    // MARK: Contacts

    func isContactAllowed(in conversation: ConversationID) -> Bool { entries[conversation]?.isContactAllowed ?? false }

    mutating func allowContact(in conversation: ConversationID) { change(conversation) { $0.isContactAllowed = true } }

    // MARK: Halting

    /// Halts the conversation until the client sends a refused message again, or the halt times out.
    mutating func halt(_ conversation: ConversationID, at id: MessageID?, _ reason: SendHalt.Reason, now: UInt64) {
        change(conversation) { entry in
            if entry.halt == nil { entry.halt = SendHalt(reason, now: now) }
            entry.halt?.refuse(id)
        }
        barriers.raise(conversation)
    }

    /// Returns why the message with this id must be refused, or nil if the conversation is not halted or the message
    /// ends the halt.
    mutating func haltReason(for id: MessageID?, in conversation: ConversationID, now: UInt64) -> SendHalt.Reason? {
        guard let reason = entries[conversation]?.halt?.reason else { return nil }
        let isBehind = barriers.blocks(conversation)
        return change(conversation) { entry in
            guard entry.halt?.ends(with: id, now: now, isBehind: isBehind) == true else { return reason }
            entry.halt = nil
            return nil
        }
    }
}
